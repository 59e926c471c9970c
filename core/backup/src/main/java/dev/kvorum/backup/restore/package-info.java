/// Reads a continuous backup: [dev.kvorum.backup.restore.Catalog] says what it covers, and
/// [dev.kvorum.backup.restore.Replay] builds the state of a moment.
@NullMarked
package dev.kvorum.backup.restore;

import org.jspecify.annotations.NullMarked;

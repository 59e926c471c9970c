/// Reads a continuous backup: [dev.kvorum.member.backup.restore.Catalog] says what it covers, and
/// [dev.kvorum.member.backup.restore.Replay] builds the state of a moment.
@NullMarked
package dev.kvorum.member.backup.restore;

import org.jspecify.annotations.NullMarked;

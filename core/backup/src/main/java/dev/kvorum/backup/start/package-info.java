/// Restores the backup at the start of members that have lost all their data (ADR 20): start at
/// [dev.kvorum.backup.start.AutoRestore].
@NullMarked
package dev.kvorum.backup.start;

import org.jspecify.annotations.NullMarked;

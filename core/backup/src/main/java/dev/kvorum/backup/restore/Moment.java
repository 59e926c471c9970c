package dev.kvorum.backup.restore;

/// The state that a restore is to have.
public sealed interface Moment {
  /// The end of the backup.
  record Latest() implements Moment {}

  /// Just after the entry that made this revision.
  record AtRevision(long revision) implements Moment {}

  /// After the last entry that the shipping member had applied by this time.
  record AtTime(long millis) implements Moment {}
}

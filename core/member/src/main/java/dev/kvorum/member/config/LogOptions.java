package dev.kvorum.member.config;

import dev.kvorum.wal.WalOptions;

/// How raft's log is written, and how much of it is kept.
///
/// @param wal how it is written
/// @param snapshotEntries applied since the last snapshot bring on the next
/// @param catchupEntries kept in memory behind the newest one applied, for members that are behind; who needs older
///     ones is sent a snapshot
/// @param walFilesMax and `snapshotFilesMax`: older ones are deleted; 0 keeps all
/// @param purgeAtSnapshot whether old files are also deleted after each snapshot, and not only periodically
public record LogOptions(
    WalOptions wal,
    long snapshotEntries,
    long catchupEntries,
    int walFilesMax,
    int snapshotFilesMax,
    boolean purgeAtSnapshot) {
  public static final LogOptions DEFAULT = new LogOptions(WalOptions.DEFAULT, 10_000, 5_000, 5, 5, false);

  public LogOptions withWal(WalOptions value) {
    return new LogOptions(value, snapshotEntries, catchupEntries, walFilesMax, snapshotFilesMax, purgeAtSnapshot);
  }

  public LogOptions withSnapshotEntries(long value) {
    return new LogOptions(wal, value, catchupEntries, walFilesMax, snapshotFilesMax, purgeAtSnapshot);
  }

  public LogOptions withCatchupEntries(long value) {
    return new LogOptions(wal, snapshotEntries, value, walFilesMax, snapshotFilesMax, purgeAtSnapshot);
  }

  public LogOptions withFilesMax(int walFiles, int snapshotFiles) {
    return new LogOptions(wal, snapshotEntries, catchupEntries, walFiles, snapshotFiles, purgeAtSnapshot);
  }

  public LogOptions withPurgeAtSnapshot(boolean value) {
    return new LogOptions(wal, snapshotEntries, catchupEntries, walFilesMax, snapshotFilesMax, value);
  }
}

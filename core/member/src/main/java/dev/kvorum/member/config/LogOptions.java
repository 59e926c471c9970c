package dev.kvorum.member.config;

import dev.kvorum.wal.WalOptions;

/// How the Raft log is written, and how much of it is kept.
///
/// @param snapshotEntries the number of applied entries between two snapshots
/// @param catchupEntries applied entries kept in memory for slow followers; a slower follower gets a snapshot
/// @param walFilesMax and `snapshotFilesMax`: older files are deleted; 0 keeps all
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

package dev.kvorum.member.config;

import dev.kvorum.wal.WalOptions;

/// How the Raft log is written, and how much of it is kept.
///
/// @param snapshotEntries the number of applied entries between two snapshots
/// @param catchupEntries applied entries kept in memory for slow followers; a slower follower gets a snapshot
/// @param walFilesMax and `snapshotFilesMax`: older files are deleted; 0 keeps all
/// @param purgeAtSnapshot whether old files are also deleted after each snapshot, and not only periodically
/// @param loadedBytesMax a start that would load more of the log takes a snapshot first. Little memory lowers it
public record LogOptions(
    WalOptions wal,
    long snapshotEntries,
    long catchupEntries,
    int walFilesMax,
    int snapshotFilesMax,
    boolean purgeAtSnapshot,
    long loadedBytesMax) {
  public static final LogOptions DEFAULT =
      new LogOptions(WalOptions.DEFAULT, 10_000, 5_000, 5, 5, false, Long.MAX_VALUE);

  public LogOptions withWal(WalOptions value) {
    return new LogOptions(
        value, snapshotEntries, catchupEntries, walFilesMax, snapshotFilesMax, purgeAtSnapshot, loadedBytesMax);
  }

  public LogOptions withSnapshotEntries(long value) {
    return new LogOptions(
        wal, value, catchupEntries, walFilesMax, snapshotFilesMax, purgeAtSnapshot, loadedBytesMax);
  }

  public LogOptions withCatchupEntries(long value) {
    return new LogOptions(
        wal, snapshotEntries, value, walFilesMax, snapshotFilesMax, purgeAtSnapshot, loadedBytesMax);
  }

  public LogOptions withFilesMax(int walFiles, int snapshotFiles) {
    return new LogOptions(
        wal, snapshotEntries, catchupEntries, walFiles, snapshotFiles, purgeAtSnapshot, loadedBytesMax);
  }

  public LogOptions withPurgeAtSnapshot(boolean value) {
    return new LogOptions(
        wal, snapshotEntries, catchupEntries, walFilesMax, snapshotFilesMax, value, loadedBytesMax);
  }

  public LogOptions withLoadedBytesMax(long value) {
    return new LogOptions(wal, snapshotEntries, catchupEntries, walFilesMax, snapshotFilesMax, purgeAtSnapshot, value);
  }
}

package dev.kvorum.member.consensus;

/// A number of syncs of the WAL, the time that they took, and the bytes that they made durable.
public record SyncTotals(long count, long nanos, long bytes) {
  public static final SyncTotals NONE = new SyncTotals(0, 0, 0);

  public SyncTotals since(SyncTotals earlier) {
    return new SyncTotals(count - earlier.count, nanos - earlier.nanos, bytes - earlier.bytes);
  }
}

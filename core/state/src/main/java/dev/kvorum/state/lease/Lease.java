package dev.kvorum.state.lease;

/// A lease as all members agree on it. When it ends is not among that, and which keys hang on it says [Leases].
///
/// Owned by the apply loop.
public final class Lease {
  private final long id;
  private final int slot;
  private final long ttlSeconds;
  private long remainingTtlSeconds;
  private int keyCount;

  Lease(long id, int slot, long ttlSeconds, long remainingTtlSeconds) {
    this.id = id;
    this.slot = slot;
    this.ttlSeconds = ttlSeconds;
    this.remainingTtlSeconds = remainingTtlSeconds;
  }

  public long id() {
    return id;
  }

  /// What the key index knows it by; no other lease's while it exists.
  int slot() {
    return slot;
  }

  /// As granted, already raised to the minimum.
  public long ttlSeconds() {
    return ttlSeconds;
  }

  /// Of the last checkpoint; 0 when there was none since the last renewal.
  public long remainingTtlSeconds() {
    return remainingTtlSeconds;
  }

  /// @return the new number of its keys
  int countKeys(int change) {
    keyCount += change;
    return keyCount;
  }

  void remainingTtlSeconds(long value) {
    remainingTtlSeconds = value;
  }
}

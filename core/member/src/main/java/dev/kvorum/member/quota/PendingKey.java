package dev.kvorum.member.quota;

import dev.kvorum.state.request.Request;
import java.util.TreeMap;

/// The writes in flight to one key under one quota. A size is that of the key and the value, and 0 for no key.
///
/// The writes can be applied in any order, and a deletion can overtake them. So the key needs room for the largest of
/// them, and that room is worked out again whenever the stored size changes.
final class PendingKey {
  private final boolean countsHistory;

  /// How many puts there are of each size.
  private final TreeMap<Long, Integer> puts = new TreeMap<>();

  private long putBytes;

  /// The puts with `ignore_value`, whose size is that of the value before them.
  private int repeats;

  /// Whether a transaction in flight deletes or shortens the key, and has been given its room for other keys.
  private boolean isSpent;

  private long storedBytes;

  PendingKey(boolean countsHistory, long storedBytes) {
    this.countsHistory = countsHistory;
    this.storedBytes = storedBytes;
  }

  /// The most that the writes in flight can add.
  Usage reserved() {
    long largest = largestPut();
    return new Usage(
        largest > 0 && ownBytes() == 0 ? 1 : 0,
        countsHistory ? putBytes + repeats * largestSize() : Math.max(0, largest - ownBytes()));
  }

  /// The most that one more put can add.
  Usage growthOf(Request.Put put) {
    if (put.ignoreValue()) {
      return new Usage(0, countsHistory ? largestSize() : 0);
    }
    long size = sizeOf(put);
    return new Usage(
        ownBytes() == 0 ? 1 : 0,
        countsHistory ? size + repeats * Math.max(0, size - largestSize()) : Math.max(0, size - ownBytes()));
  }

  /// What a deletion frees. History stays, and grows by the key.
  Usage freedByDeletion() {
    return new Usage(storedBytes > 0 ? 1 : 0, countsHistory ? 0 : storedBytes);
  }

  /// What a shorter value frees. History stays.
  long bytesFreedBy(Request.Put put) {
    return countsHistory || put.ignoreValue() ? 0 : Math.max(0, storedBytes - sizeOf(put));
  }

  /// @param count 1 when the put is accepted, and -1 when it has ended
  void count(Request.Put put, int count) {
    if (put.ignoreValue()) {
      repeats += count;
    } else {
      puts.merge(sizeOf(put), count, (some, more) -> some + more == 0 ? null : some + more);
      putBytes += count * sizeOf(put);
    }
  }

  void setSpent(boolean spent) {
    isSpent = spent;
  }

  void setStoredBytes(long bytes) {
    storedBytes = bytes;
  }

  boolean isIdle() {
    return puts.isEmpty() && repeats == 0 && !isSpent;
  }

  /// The stored size, if a put may reuse that room.
  private long ownBytes() {
    return isSpent ? 0 : storedBytes;
  }

  private long largestPut() {
    return puts.isEmpty() ? 0 : puts.lastKey();
  }

  private long largestSize() {
    return Math.max(storedBytes, largestPut());
  }

  private static long sizeOf(Request.Put put) {
    return (long) put.key().size() + put.value().size();
  }
}

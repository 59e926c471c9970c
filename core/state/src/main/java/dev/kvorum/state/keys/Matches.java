package dev.kvorum.state.keys;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The index matches of one step of a range: the revisions of the records or, if no values are requested, records
/// built from the index.
final class Matches {
  private final boolean described;
  private long[] mains = new long[16];
  private int[] subs = new int[16];
  private byte[][] records = {};
  private long recordBytes;
  private int count;

  /// @param described whether the index is to give the records: without value and lease
  Matches(boolean described) {
    this.described = described;
  }

  /// Adds the key at the current position of `walk`.
  void add(IndexView.Walk walk) {
    add(walk.foundMain(), walk.foundSub(), described ? describe(walk) : null);
  }

  /// The record of the key at the current position of `walk`, without value and lease.
  static byte[] describe(IndexView.Walk walk) {
    return StoredKv.describe(walk.key(), walk.foundCreated(), walk.foundMain(), walk.foundVersion());
  }

  /// @param description from [#describe], if these matches are described
  void add(long main, int sub, byte @Nullable [] description) {
    if (count == mains.length) {
      mains = Arrays.copyOf(mains, 2 * count);
      subs = Arrays.copyOf(subs, 2 * count);
    }
    mains[count] = main;
    subs[count] = sub;
    if (description != null) {
      if (count >= records.length) {
        records = Arrays.copyOf(records, mains.length);
      }
      records[count] = description;
      recordBytes += records[count].length;
    }
    count++;
  }

  int count() {
    return count;
  }

  /// The revisions' mains, with room behind the last.
  long[] mains() {
    return mains;
  }

  /// The revisions' subs, with room behind the last.
  int[] subs() {
    return subs;
  }

  /// The records, if they were asked for.
  byte[][] records() {
    return Arrays.copyOf(records, count);
  }

  /// Bytes of [#records].
  long recordBytes() {
    return recordBytes;
  }
}

package dev.kvorum.state.keys;

import org.jspecify.annotations.Nullable;

/// The older revisions of one key, oldest first, shared by all the [KeyEntry]s that key has had since its last
/// compaction.
///
/// A key's history is a line, never a tree: each new entry adds one revision behind those its predecessor knew. So one
/// array serves them all; each entry knows how many slots are its own, and the writer (the apply loop) only ever writes
/// a slot that no published entry covers. That makes a put into a key with 100,000 revisions cost what any put costs.
///
/// A slot has three ints: the two halves of the word `main << 1 | tombstone`, and the length of the value. They share
/// one array, because a second array costs each put a cache miss. Sub-revisions are zero for all but multi-operation
/// txns, so their array exists only once one is not. `baseCreated` and `baseVersion` are those of the revision in slot
/// 0, whose generation may have lost its beginning to compaction; later generations begin inside the log and are
/// counted from there.
final class RevisionLog {
  private static final int CAPACITY_MIN = 1;
  private static final int SLOT_INTS = 3;

  final long baseCreated;
  final long baseVersion;
  private final int[] slots;
  private int @Nullable [] subs;

  RevisionLog(long baseCreated, long baseVersion, int capacity) {
    this.baseCreated = baseCreated;
    this.baseVersion = baseVersion;
    this.slots = new int[Math.max(capacity, CAPACITY_MIN) * SLOT_INTS];
  }

  /// The one older revision that a leaf's row keeps, behind which stands a revision at `main`.
  ///
  /// @param before as [RowLayout] has it
  /// @param created the newest revision's
  /// @param version the newest revision's, never negative
  static RevisionLog of(long main, long before, int sub, int bytes, long created, long version) {
    boolean tombstone = (before & 1) != 0;
    // the create revision of a deleted key is never read
    RevisionLog log = tombstone ? new RevisionLog(0, 1, 1) : new RevisionLog(created, version - 1, 1);
    log.set(0, main - (before >>> 1), sub, tombstone, bytes);
    return log;
  }

  /// This log with one more revision in slot `count`, or a larger copy of it when it is full.
  RevisionLog append(int count, long main, int sub, boolean tombstone, int bytes) {
    RevisionLog log = this;
    if (count * SLOT_INTS == slots.length) {
      log = new RevisionLog(baseCreated, baseVersion, count + (count >> 1) + 1);
      log.copy(this, 0, count);
    }
    log.set(count, main, sub, tombstone, bytes);
    return log;
  }

  /// Slots `from` to `to` as a log of their own, with a little room behind them.
  RevisionLog slice(int from, int to, long created, long version) {
    RevisionLog log = new RevisionLog(created, version, to - from + 1);
    log.copy(this, from, to);
    return log;
  }

  private void copy(RevisionLog source, int from, int to) {
    System.arraycopy(source.slots, from * SLOT_INTS, slots, 0, (to - from) * SLOT_INTS);
    int[] sourceSubs = source.subs;
    if (sourceSubs != null) {
      int[] own = new int[slots.length / SLOT_INTS];
      System.arraycopy(sourceSubs, from, own, 0, to - from);
      subs = own;
    }
  }

  private void set(int slot, long main, int sub, boolean tombstone, int bytes) {
    long word = main << 1 | (tombstone ? 1 : 0);
    slots[slot * SLOT_INTS] = (int) (word >>> Integer.SIZE);
    slots[slot * SLOT_INTS + 1] = (int) word;
    slots[slot * SLOT_INTS + 2] = bytes;
    if (sub != 0 || subs != null) {
      // A reader that sees the fresh array early reads zeros, which is what its slots hold.
      if (subs == null) {
        subs = new int[slots.length / SLOT_INTS];
      }
      subs[slot] = sub;
    }
  }

  private long word(int slot) {
    return (long) slots[slot * SLOT_INTS] << Integer.SIZE | Integer.toUnsignedLong(slots[slot * SLOT_INTS + 1]);
  }

  long main(int slot) {
    return word(slot) >>> 1;
  }

  int sub(int slot) {
    int[] array = subs;
    return array == null ? 0 : array[slot];
  }

  int valueBytes(int slot) {
    return slots[slot * SLOT_INTS + 2];
  }

  boolean isTombstone(int slot) {
    return (word(slot) & 1) != 0;
  }

  /// The last of the first `count` slots whose main is at most `main`; -1 when there is none.
  int lastAtOrBelow(long main, int count) {
    if (count > 0 && main(count - 1) <= main) {
      return count - 1;
    }
    int low = 0;
    int high = count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (main(middle) <= main) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  /// The slot where the generation that `slot` belongs to begins.
  int generationStart(int slot) {
    int start = slot;
    while (start > 0 && !isTombstone(start - 1)) {
      start--;
    }
    return start;
  }

  /// Bytes on the heap, as a compressed-pointer JVM lays them out.
  long heapBytes() {
    int[] array = subs;
    return 40 + 16 + 4L * slots.length + (array == null ? 0 : 16 + 4L * array.length);
  }
}

package dev.kvorum.state.keys;

import org.jspecify.annotations.Nullable;

/// A short [RevisionLog], or one chunk of a long one.
///
/// A slot has three ints: the two halves of the word `main << 1 | tombstone`, and the length of the value. They share
/// one array, because a second array costs each put a cache miss. Sub-revisions are zero for all but multi-operation
/// txns, so their array exists only once one is not.
final class RevisionArray extends RevisionLog {
  /// A longer log is made of [RevisionChunks].
  static final int SLOTS_MAX = 128;

  private static final int SLOT_INTS = 3;

  private final int[] slots;
  private int @Nullable [] subs;

  RevisionArray(long baseCreated, long baseVersion, int capacity) {
    super(baseCreated, baseVersion);
    this.slots = new int[capacity * SLOT_INTS];
  }

  /// Some slots of `source`, fewer than [#SLOTS_MAX], with room for one more.
  static RevisionArray copyOf(RevisionLog source, int from, int to, long created, long version) {
    RevisionArray log = new RevisionArray(created, version, to - from + 1);
    for (int slot = from; slot < to; slot++) {
      log.set(slot - from, source.main(slot), source.sub(slot), source.isTombstone(slot), source.valueBytes(slot));
    }
    return log;
  }

  @Override
  RevisionLog append(int count, long main, int sub, boolean tombstone, int bytes) {
    if (count == SLOTS_MAX) {
      return new RevisionChunks(this).append(count, main, sub, tombstone, bytes);
    }
    RevisionArray log = count * SLOT_INTS == slots.length ? larger(count) : this;
    log.set(count, main, sub, tombstone, bytes);
    return log;
  }

  private RevisionArray larger(int count) {
    int capacity = Math.min(count + (count >> 1) + 1, SLOTS_MAX);
    RevisionArray log = new RevisionArray(baseCreated, baseVersion, capacity);
    System.arraycopy(slots, 0, log.slots, 0, slots.length);
    if (subs != null) {
      log.subs = new int[capacity];
      System.arraycopy(subs, 0, log.subs, 0, count);
    }
    return log;
  }

  @Override
  RevisionLog slice(int from, int count, long created, long version) {
    return copyOf(this, from, count, created, version);
  }

  void set(int slot, long main, int sub, boolean tombstone, int bytes) {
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

  @Override
  long main(int slot) {
    return word(slot) >>> 1;
  }

  @Override
  int sub(int slot) {
    int[] array = subs;
    return array == null ? 0 : array[slot];
  }

  @Override
  int valueBytes(int slot) {
    return slots[slot * SLOT_INTS + 2];
  }

  @Override
  boolean isTombstone(int slot) {
    return (word(slot) & 1) != 0;
  }

  @Override
  long heapBytes() {
    int[] array = subs;
    return 40 + 16 + 4L * slots.length + (array == null ? 0 : 16 + 4L * array.length);
  }
}

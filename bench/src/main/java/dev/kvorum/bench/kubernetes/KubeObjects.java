package dev.kvorum.bench.kubernetes;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.bench.load.Template;
import dev.kvorum.bench.load.Values;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.SplittableRandom;

/// The objects of one resource, as the acknowledged writes have left them. Each object has a numbered slot.
///
/// A slot is *taken* while a client works on it. After a failed request it stays taken, because its state is unknown.
/// Owner: the running [KubeLoad], otherwise the [KubeStore].
final class KubeObjects {
  static final int NONE = -1;

  /// All values are cut from it.
  private static final byte[] POOL = Values.JSON.newPool();

  private final KubeResource resource;
  private final int divisor;
  private final SplittableRandom random = new SplittableRandom(4);
  private final BitSet taken = new BitSet();
  private long[] revisions = new long[0];
  private int[] generations = new int[0];
  private int[] poolOffsets = new int[0];
  private int count;

  /// @param divisor of the recorded sizes
  KubeObjects(KubeResource resource, int divisor) {
    this.resource = resource;
    this.divisor = divisor;
  }

  /// The size of the slot's whole value.
  int bytes(int slot) {
    return resource.bytes(slot) / divisor;
  }

  int meanBytes() {
    return resource.meanBytes() / divisor;
  }

  KubeResource resource() {
    return resource;
  }

  int count() {
    return count;
  }

  /// New slots are taken until their objects have been written.
  void growTo(int slots) {
    if (slots > revisions.length) {
      int capacity = Math.max(slots, 2 * revisions.length);
      revisions = Arrays.copyOf(revisions, capacity);
      generations = Arrays.copyOf(generations, capacity);
      poolOffsets = Arrays.copyOf(poolOffsets, capacity);
    }
    taken.set(count, slots);
    count = slots;
  }

  /// Adds a slot, and takes it.
  int append() {
    growTo(count + 1);
    return count - 1;
  }

  /// Takes a random slot. Returns [#NONE] if all are taken.
  int takeAny() {
    int slot = taken.nextClearBit(random.nextInt(count));
    slot = slot < count ? slot : taken.nextClearBit(0);
    if (slot == count) {
      return NONE;
    }
    taken.set(slot);
    return slot;
  }

  boolean isTaken(int slot) {
    return taken.get(slot);
  }

  void release(int slot) {
    taken.clear(slot);
  }

  ByteString key(int slot) {
    return resource.key(slot, generations[slot]);
  }

  /// The slot gets a key that has not existed before.
  void rename(int slot) {
    generations[slot]++;
  }

  long revision(int slot) {
    return revisions[slot];
  }

  void setRevision(int slot, long revision) {
    revisions[slot] = revision;
  }

  /// Chooses the slot's next value, which begins with a time stamp as in a [Template].
  ByteString newValue(int slot, int bytes, long stampNanos) {
    poolOffsets[slot] = random.nextInt(POOL.length - bytes(slot));
    byte[] value = Arrays.copyOfRange(POOL, poolOffsets[slot], poolOffsets[slot] + bytes);
    ByteBuffer.wrap(value).putLong(stampNanos);
    return UnsafeByteOperations.unsafeWrap(value);
  }

  /// Whether a stored key has the name, the revision and the value of the slot's last write, apart from the stamp.
  boolean isLastWrite(int slot, KeyValue stored) {
    int bytes = bytes(slot);
    ByteString value = UnsafeByteOperations.unsafeWrap(POOL, poolOffsets[slot], bytes);
    return stored.getKey().equals(key(slot))
        && stored.getModRevision() == revisions[slot]
        && stored.getValue().size() == bytes
        && stored.getValue().substring(Template.STAMP_BYTES).equals(value.substring(Template.STAMP_BYTES));
  }
}

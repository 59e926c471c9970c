package dev.kvorum.state.keys;

import dev.kvorum.env.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/// The keys that are attached to each lease, packed like the key index, because a lease may have a million.
///
/// One tree serves all leases, ordered by slot and then by key. A lease's keys are therefore adjacent, in the order in
/// which every member deletes them, and common prefixes are stored once. Owned by the apply loop.
public final class LeaseKeys {
  private static final int SLOT_BYTES = Integer.BYTES;

  private final KeyIndex tree = new KeyIndex();

  /// @param key not yet among the slot's
  public void add(int slot, byte[] key) {
    tree.put(bySlot(slot, key), 1, 0, 0, 0);
  }

  /// Absent is fine.
  public void remove(int slot, byte[] key) {
    tree.remove(KeyRange.single(Bytes.wrap(bySlot(slot, key))));
  }

  public void clear() {
    tree.clear();
  }

  public boolean contains(int slot, byte[] key) {
    return tree.peek().find(bySlot(slot, key)) != null;
  }

  /// How many keys all leases have together.
  public int size() {
    return tree.keyCount();
  }

  /// What they take on the heap.
  public long heapBytes() {
    return tree.leafBytes();
  }

  public long count(int slot) {
    return tree.peek().countLatest(of(slot));
  }

  /// The length of all keys of the slot.
  public long keyBytes(int slot) {
    IndexView.Walk walk = walk(slot);
    long bytes = 0;
    while (walk.next()) {
      bytes += walk.keyLength() - SLOT_BYTES;
    }
    return bytes;
  }

  IndexView.Walk walk(int slot) {
    return tree.peek().walk(of(slot));
  }

  /// Removes and returns the slot's first keys; empty when none are left.
  List<byte[]> take(int slot) {
    IndexView.Walk walk = tree.peek().walk(of(slot));
    List<byte[]> taken = new ArrayList<>();
    long bytes = 0;
    while (taken.size() < Leaf.WIDTH && bytes < Leaf.TEXT_BYTES_MAX && walk.next()) {
      byte[] bySlot = walk.key();
      taken.add(Arrays.copyOfRange(bySlot, SLOT_BYTES, bySlot.length));
      bytes += bySlot.length;
    }
    if (!taken.isEmpty()) {
      byte[] end = IndexView.successor(bySlot(slot, taken.getLast()));
      tree.remove(KeyRange.range(of(slot).start(), Bytes.wrap(end)));
    }
    return taken;
  }

  /// Receives keys one by one.
  @FunctionalInterface
  public interface Visitor {
    void visit(Bytes key);
  }

  /// All keys of the slot, in order.
  public void forEach(int slot, Visitor visitor) {
    IndexView.Walk walk = tree.peek().walk(of(slot));
    while (walk.next()) {
      byte[] bySlot = walk.key();
      visitor.visit(Bytes.wrap(Arrays.copyOfRange(bySlot, SLOT_BYTES, bySlot.length)));
    }
  }

  /// Whether every key of the slot lies in `spans`. The cost depends on the number of spans, not of keys, because the
  /// search skips to the end of each matching span.
  public boolean allIn(int slot, KeySpans spans) {
    return allIn(tree.peek(), slot, spans);
  }

  private static boolean allIn(IndexView index, int slot, KeySpans spans) {
    Bytes from = Bytes.EMPTY;
    while (true) {
      IndexView.Walk walk = index.walk(of(slot).startingAt(bySlot(slot, from.array())));
      if (!walk.next()) {
        return true;
      }
      byte[] bySlot = walk.key();
      Bytes end = spans.endAround(Bytes.wrap(Arrays.copyOfRange(bySlot, SLOT_BYTES, bySlot.length)));
      if (end == null || end.isEmpty()) {
        return end != null;
      }
      from = end;
    }
  }

  public View view() {
    return new View(tree.view());
  }

  /// The keys at one moment. Any thread.
  public static final class View {
    private final IndexView index;

    private View(IndexView index) {
      this.index = index;
    }

    public long count(int slot) {
      return index.countLatest(of(slot));
    }

    public boolean allIn(int slot, KeySpans spans) {
      return LeaseKeys.allIn(index, slot, spans);
    }

    /// @return the first key from `start` on for which `visitor` returns false, or else the empty key
    public Bytes visit(int slot, Bytes start, Predicate<Bytes> visitor) {
      IndexView.Walk walk = index.walk(of(slot).startingAt(bySlot(slot, start.array())));
      while (walk.next()) {
        byte[] bySlot = walk.key();
        Bytes key = Bytes.wrap(Arrays.copyOfRange(bySlot, SLOT_BYTES, bySlot.length));
        if (!visitor.test(key)) {
          return key;
        }
      }
      return Bytes.EMPTY;
    }
  }

  private static KeyRange of(int slot) {
    return KeyRange.range(Bytes.wrap(bySlot(slot, new byte[0])), Bytes.wrap(bySlot(slot + 1, new byte[0])));
  }

  private static byte[] bySlot(int slot, byte[] key) {
    return ByteBuffer.allocate(SLOT_BYTES + key.length).putInt(slot).put(key).array();
  }

  /// Structural self-check, for tests and the simulator.
  public void checkInvariants() {
    tree.checkInvariants();
  }
}

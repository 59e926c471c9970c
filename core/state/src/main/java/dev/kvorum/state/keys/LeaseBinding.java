package dev.kvorum.state.keys;

import java.util.function.IntToLongFunction;

/// Tracks the leases and their attached keys. The lease store implements it, and the key store calls it on the apply
/// loop.
///
/// On disk, a key's lease is only in the record of its newest put. In memory, the index stores the lease's *slot*: a
/// small number that stands for the lease while it exists.
public interface LeaseBinding {
  /// The slot of `lease`; 0 for none (0), and for one that does not exist. Any thread, while a store is being opened.
  int slotOf(long lease);

  /// The ID of the lease in each slot that is taken now. The result does not change, and any thread may use it.
  IntToLongFunction idsBySlot();

  /// @param slot of an existing lease, to which `key` is not attached yet
  void attach(int slot, byte[] key);

  /// @param slot of the lease to which `key` is attached
  void detach(int slot, byte[] key);

  /// What the leases and their lists of keys take on the heap.
  default long heapBytes() {
    return 0;
  }

  /// A store without leases, for tools and tests.
  LeaseBinding NONE =
      new LeaseBinding() {
        @Override
        public int slotOf(long lease) {
          return 0;
        }

        @Override
        public IntToLongFunction idsBySlot() {
          return slot -> 0;
        }

        @Override
        public void attach(int slot, byte[] key) {}

        @Override
        public void detach(int slot, byte[] key) {}
      };
}

package dev.kvorum.state.keys;

import java.util.function.IntToLongFunction;

/// Who knows which leases there are, and which keys hang on each. Kept by the lease part, told by the key store; on the
/// apply loop.
///
/// Which lease a key hangs on is nowhere stored as such: each put's record names its lease, and the newest put counts.
/// In memory the index says it, by a small number that stands for the lease as long as it exists: its *slot*.
public interface LeaseBinding {
  /// The slot of `lease`; 0 for none (0), and for one that does not exist. Any thread, while a store is being opened.
  int slotOf(long lease);

  /// The ID of the lease in each slot that is taken now. The result does not change, and any thread may use it.
  IntToLongFunction idsBySlot();

  /// @param slot of a lease that exists, on which `key` does not hang
  void attach(int slot, byte[] key);

  /// @param slot of the lease on which `key` hangs
  void detach(int slot, byte[] key);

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

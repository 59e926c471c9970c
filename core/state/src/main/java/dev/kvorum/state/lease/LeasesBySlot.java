package dev.kvorum.state.lease;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The leases by their slots, in chunks that are copied on write. A snapshot costs one reference for each chunk.
final class LeasesBySlot {
  private static final int CHUNK_SLOTS = 512;

  private final List<@Nullable Lease[]> chunks = new ArrayList<>();
  /// The chunks that a snapshot refers to.
  private final BitSet shared = new BitSet();

  void set(int slot, @Nullable Lease lease) {
    int chunk = slot / CHUNK_SLOTS;
    while (chunks.size() <= chunk) {
      chunks.add(new @Nullable Lease[CHUNK_SLOTS]);
    }
    if (shared.get(chunk)) {
      shared.clear(chunk);
      chunks.set(chunk, chunks.get(chunk).clone());
    }
    @Nullable Lease[] slots = chunks.get(chunk);
    slots[slot % CHUNK_SLOTS] = lease;
  }

  @Nullable Lease get(int slot) {
    return slot < slotCount() ? chunks.get(slot / CHUNK_SLOTS)[slot % CHUNK_SLOTS] : null;
  }

  int slotCount() {
    return chunks.size() * CHUNK_SLOTS;
  }

  /// A copy that any thread may read.
  LeasesBySlot snapshot() {
    shared.set(0, chunks.size());
    LeasesBySlot copy = new LeasesBySlot();
    copy.chunks.addAll(chunks);
    return copy;
  }
}

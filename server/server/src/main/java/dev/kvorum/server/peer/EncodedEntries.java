package dev.kvorum.server.peer;

import dev.kvorum.raft.Entry;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// Entries as the stream of appends has them, encoded once for all who are sent the same. Owned by the raft loop.
///
/// A leader tells all followers the same news one after another; so the last few runs of entries are enough to
/// remember, and only for as long as it speaks of nothing else.
final class EncodedEntries {
  private static final int KEPT_MAX = 4;

  private final ByteBufAllocator allocator;
  private final Deque<Run> latest = new ArrayDeque<>();

  private record Run(List<Entry> entries, ByteBuf bytes) {
    /// Whether these are the very same entries, not only equal ones: that is quick to see.
    boolean holds(List<Entry> others) {
      if (others == entries) {
        return true;
      }
      if (others.size() != entries.size()) {
        return false;
      }
      for (int i = entries.size() - 1; i >= 0; i--) {
        if (others.get(i) != entries.get(i)) {
          return false;
        }
      }
      return true;
    }
  }

  EncodedEntries(ByteBufAllocator allocator) {
    this.allocator = allocator;
  }

  /// @return the caller's to release, and not to write to
  ByteBuf of(List<Entry> entries) {
    for (Run run : latest) {
      if (run.holds(entries)) {
        return run.bytes().retainedDuplicate();
      }
    }
    ByteBuf bytes = allocator.directBuffer(AppendStreamCodec.sizeOf(entries));
    AppendStreamCodec.encode(entries, bytes);
    if (latest.size() == KEPT_MAX) {
      latest.removeLast().bytes().release();
    }
    latest.addFirst(new Run(entries, bytes));
    return bytes.retainedDuplicate();
  }

  void forget() {
    for (Run run = latest.poll(); run != null; run = latest.poll()) {
      run.bytes().release();
    }
  }
}

package dev.kvorum.node.call;

import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Protection;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/// The memory of the large watch responses that the JSON gateway is sending. Thread-safe.
///
/// Clients of the gateway take each HTTP chunk for a message, so the gateway holds the JSON of a whole response until
/// its client has read it. That counts as the client's connection. All such responses together may take half of the
/// connections' memory. Beyond that, they wait in order.
final class JsonWatchMemory {
  /// The connection's own buffers cover a response of this size.
  private static final int SMALL_BYTES = 64 * 1024;

  private final MemoryBudget memory;
  private final SequencedSet<Claim> waiting = new LinkedHashSet<>();
  private long heldBytes;

  JsonWatchMemory(MemoryBudget memory) {
    this.memory = memory;
  }

  /// The memory of one stream.
  final class Claim {
    private final Runnable whenGranted;
    private long bytes;
    private boolean isGranted;

    /// @param whenGranted called on any thread after a wait; must not block
    Claim(Runnable whenGranted) {
      this.whenGranted = whenGranted;
    }

    /// Whether a response of that protobuf size may be sent now.
    boolean takeOrAwait(int responseBytes) {
      if (responseBytes <= SMALL_BYTES) {
        return true;
      }
      synchronized (JsonWatchMemory.this) {
        if (bytes == 0) {
          bytes = responseBytes / 3L * 4; // Base64
          if (waiting.isEmpty() && fits(this)) {
            grant(this);
          } else {
            waiting.add(this);
            memory.count(Protection.WATCH_WAIT);
          }
        }
        return isGranted;
      }
    }

    /// Whether it holds memory while another stream waits for some.
    boolean delaysOthers() {
      synchronized (JsonWatchMemory.this) {
        return isGranted && !waiting.isEmpty();
      }
    }

    /// Gives the memory back, or ends the wait. On the stream's loop, like [#takeOrAwait].
    void release() {
      if (bytes == 0) {
        return;
      }
      synchronized (JsonWatchMemory.this) {
        if (isGranted) {
          heldBytes -= bytes;
          memory.countConnection(-bytes);
        }
        waiting.remove(this);
        isGranted = false;
        bytes = 0;
        while (!waiting.isEmpty() && fits(waiting.getFirst())) {
          Claim next = waiting.removeFirst();
          grant(next);
          next.whenGranted.run();
        }
      }
    }
  }

  private boolean fits(Claim claim) {
    return heldBytes == 0 || heldBytes + claim.bytes <= memory.plan().connectionBytesMax() / 2;
  }

  private void grant(Claim claim) {
    claim.isGranted = true;
    heldBytes += claim.bytes;
    memory.countConnection(claim.bytes);
  }
}

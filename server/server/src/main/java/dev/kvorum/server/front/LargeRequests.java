package dev.kvorum.server.front;

import dev.kvorum.member.call.MemoryBudget;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Consumer;

/// Limits the large requests that one connection has in the member. Further ones stay with the client, held back by
/// the flow control of their own streams, so the connection's small requests, renewals and watches go on. Owned by the
/// connection's loop.
final class LargeRequests {
  static final int SMALL_BYTES_MAX = 32 * 1024;

  /// A request takes four times its size, so a connection takes at most a fourth of the budget.
  private static final int FREE_PARTS = 12;

  private final MemoryBudget memory;
  private final Consumer<Boolean> narrowWindows;
  private final Map<Request, Long> admitted = new HashMap<>();
  private final SequencedMap<Request, Long> waiting = new LinkedHashMap<>();
  private long admittedBytes;

  interface Request {
    /// The request has waited, and may be read now.
    void resume();
  }

  /// @param narrowWindows see [dev.kvorum.server.http2.Http2Connection#narrowWindows]
  LargeRequests(MemoryBudget memory, Consumer<Boolean> narrowWindows) {
    this.memory = memory;
    this.narrowWindows = narrowWindows;
  }

  /// @return false if the request has to wait
  boolean tryAdmit(Request request, long bytes) {
    if (waiting.isEmpty() && fits(bytes)) {
      admit(request, bytes);
      return true;
    }
    waiting.put(request, bytes);
    narrowWindows.accept(true);
    return false;
  }

  /// The call of an admitted or waiting request has ended.
  void ended(Request request) {
    waiting.remove(request);
    admittedBytes -= Objects.requireNonNullElse(admitted.remove(request), 0L);
    while (!waiting.isEmpty() && fits(waiting.firstEntry().getValue())) {
      Map.Entry<Request, Long> next = waiting.pollFirstEntry();
      admit(next.getKey(), next.getValue());
      next.getKey().resume();
    }
    if (admitted.isEmpty()) {
      narrowWindows.accept(false);
    }
  }

  private boolean fits(long bytes) {
    return admitted.isEmpty() || admittedBytes + bytes <= (memory.limitBytes() - memory.usedBytes()) / FREE_PARTS;
  }

  private void admit(Request request, long bytes) {
    admitted.put(request, bytes);
    admittedBytes += bytes;
  }
}

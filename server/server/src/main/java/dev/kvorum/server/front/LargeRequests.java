package dev.kvorum.server.front;

import dev.kvorum.member.request.MemoryBudget;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Limits the large requests that one connection has in the member. Further ones stay with the client, held back by
/// the flow control of their own streams, so the connection's small requests, renewals and watches go on. Owned by the
/// connection's loop.
///
/// A request may wait for as long as those before it are still being sent. But if one of those has been in the member
/// until its timeout, as without a quorum, the others are refused instead of timing out one after the other.
final class LargeRequests {
  static final int SMALL_BYTES_MAX = 32 * 1024;

  /// A request takes four times its size, so a connection takes at most a fourth of the budget.
  private static final int FREE_PARTS = 12;

  /// No request timeout is shorter.
  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final MemoryBudget memory;
  private final LongSupplier clock;
  private final Consumer<Boolean> narrowWindows;
  private final Map<Request, Long> admitted = new HashMap<>();
  private final Map<Request, Long> receivedNanos = new HashMap<>();
  private final SequencedMap<Request, Waiting> waiting = new LinkedHashMap<>();
  private long admittedBytes;

  /// One of these ends the wait of a request, unless its call ends first.
  interface Request {
    void resume();

    void refuse();
  }

  private record Waiting(long bytes, long sinceNanos) {}

  /// @param narrowWindows see [dev.kvorum.server.http2.Http2Connection#narrowWindows]
  LargeRequests(MemoryBudget memory, LongSupplier clock, Consumer<Boolean> narrowWindows) {
    this.memory = memory;
    this.clock = clock;
    this.narrowWindows = narrowWindows;
  }

  /// @return false if the request has to wait
  boolean tryAdmit(Request request, long bytes) {
    if (waiting.isEmpty() && fits(bytes)) {
      admit(request, bytes);
      return true;
    }
    waiting.put(request, new Waiting(bytes, clock.getAsLong()));
    narrowWindows.accept(true);
    return false;
  }

  /// The request is complete. A waiting one can be, if its client has sent it before the windows were narrowed.
  void received(Request request) {
    receivedNanos.put(request, clock.getAsLong());
    if (waiting.containsKey(request)) {
      resume(request);
    }
  }

  /// The call of an admitted or waiting request has ended.
  void ended(Request request) {
    waiting.remove(request);
    admittedBytes -= Objects.requireNonNullElse(admitted.remove(request), 0L);
    long now = clock.getAsLong();
    boolean hasStalled = now - Objects.requireNonNullElse(receivedNanos.remove(request), now) >= STALL_NANOS;
    while (hasStalled && !waiting.isEmpty() && now - waiting.firstEntry().getValue().sinceNanos() >= STALL_NANOS) {
      waiting.pollFirstEntry().getKey().refuse();
    }
    while (!waiting.isEmpty() && fits(waiting.firstEntry().getValue().bytes())) {
      resume(waiting.firstEntry().getKey());
    }
    if (admitted.isEmpty()) {
      narrowWindows.accept(false);
    }
  }

  private void resume(Request request) {
    admit(request, Objects.requireNonNull(waiting.remove(request)).bytes());
    request.resume();
  }

  private boolean fits(long bytes) {
    return admitted.isEmpty() || admittedBytes + bytes <= (memory.limitBytes() - memory.usedBytes()) / FREE_PARTS;
  }

  private void admit(Request request, long bytes) {
    admitted.put(request, bytes);
    admittedBytes += bytes;
  }
}

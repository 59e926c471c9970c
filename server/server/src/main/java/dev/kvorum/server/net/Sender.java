package dev.kvorum.server.net;

import io.netty.channel.Channel;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Limits the requests that one connection has in the member. Further ones stay with the client, held back by flow
/// control. Small and large requests have separate limits and queues, so a small one never waits for a large one. A
/// request also needs room in the [SenderRound], which all connections of the loop share. Owned by that loop.
///
/// A request may wait for as long as those before it are still being sent. But if one of those has been in the member
/// until its timeout, as without a quorum, the others are refused instead of timing out one after the other.
public final class Sender {
  /// A request of this size needs no permit. It takes less than the fixed charge of its call.
  public static final int FREE_BYTES_MAX = 1024;

  public static final int SMALL_BYTES_MAX = 32 * 1024;

  /// One connection's part of the free budget, for each of the two sizes. A request takes a multiple of its size.
  private static final int FREE_PARTS = 12;

  /// No request timeout is shorter.
  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// How long the windows of a busy connection stay narrow after its last request has had to wait.
  private static final long NARROW_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Channel channel;
  private final Consumer<Boolean> narrowWindows;
  private @Nullable Lane small;
  private @Nullable Lane large;
  private int permits;
  private int waitingPermits;
  private long lastWaitNanos;

  /// One of these ends the wait of a request, unless its call ends first.
  public interface Request {
    void resume();

    void refuse();
  }

  /// @param narrowWindows learns whether the client should send only [#FREE_BYTES_MAX] of a request without a permit
  public Sender(Channel channel, Consumer<Boolean> narrowWindows) {
    this.channel = channel;
    this.narrowWindows = narrowWindows;
  }

  /// Whether the requests of this method may be held back. Only those of the KV service may, because other calls can
  /// stay open for as long as their client wants.
  public static boolean mayHoldBack(String method) {
    return method.startsWith("etcdserverpb.KV/");
  }

  public static boolean needsPermit(String method, long bytes) {
    return bytes > FREE_BYTES_MAX && mayHoldBack(method);
  }

  /// Asks for room for a request that has begun to arrive.
  public Permit ask(Request request, long bytes) {
    Permit permit = new Permit(lane(bytes > SMALL_BYTES_MAX), request, bytes);
    permits++;
    permit.lane.add(permit);
    return permit;
  }

  private Lane lane(boolean isLarge) {
    if (isLarge) {
      large = large == null ? new Lane(ClientMemory.round(channel, true)) : large;
      return large;
    }
    small = small == null ? new Lane(ClientMemory.round(channel, false)) : small;
    return small;
  }

  private long now() {
    return channel.eventLoop().ticker().nanoTime();
  }

  /// The room for one request, or its place in the queue.
  public final class Permit {
    private final Lane lane;
    private final Request request;
    private final long bytes;
    private boolean isGranted;
    private boolean isWaiting;
    private boolean isReceived;
    /// When the wait began, or when the request was complete.
    private long sinceNanos;
    private long period;

    private Permit(Lane lane, Request request, long bytes) {
      this.lane = lane;
      this.request = request;
      this.bytes = bytes;
    }

    public boolean isWaiting() {
      return isWaiting;
    }

    /// The request is complete. A waiting one can be, if its client has sent it before the windows were narrowed. It
    /// then gets its room without [Request#resume], because only serving it frees its memory.
    public void received() {
      if (isWaiting) {
        lane.grant(this);
      }
      isReceived = true;
      sinceNanos = now();
    }

    /// The call has ended. Call it once.
    public void close() {
      permits--;
      lane.remove(this);
      if (waitingPermits == 0 && (permits == 0 || now() - lastWaitNanos >= NARROW_NANOS)) {
        narrowWindows.accept(false);
      }
    }
  }

  /// The requests of one size, in the order of their arrival.
  final class Lane {
    private final SenderRound round;
    private final SequencedSet<Permit> waiting = new LinkedHashSet<>();
    private long grantedBytes;

    private Lane(SenderRound round) {
      this.round = round;
    }

    private void add(Permit permit) {
      if (waiting.isEmpty() && fits(permit.bytes) && round.hasRoomNow(permit.bytes)) {
        grant(permit);
        return;
      }
      permit.isWaiting = true;
      permit.sinceNanos = now();
      lastWaitNanos = permit.sinceNanos;
      waiting.add(permit);
      waitingPermits++;
      narrowWindows.accept(true);
      round.add(this);
    }

    /// The size of the next request, or 0 if there is none, or if this connection has no room for it.
    long nextBytes() {
      return waiting.isEmpty() || !fits(waiting.getFirst().bytes) ? 0 : waiting.getFirst().bytes;
    }

    void resumeNext() {
      Permit next = waiting.getFirst();
      grant(next);
      round.add(this);
      next.request.resume();
    }

    private boolean fits(long bytes) {
      return grantedBytes == 0 || grantedBytes + bytes <= round.freeBytes() / FREE_PARTS;
    }

    private void grant(Permit permit) {
      endWait(permit);
      permit.isGranted = true;
      permit.period = round.take(permit.bytes);
      grantedBytes += permit.bytes;
    }

    private void endWait(Permit permit) {
      if (permit.isWaiting) {
        permit.isWaiting = false;
        waiting.remove(permit);
        waitingPermits--;
        lastWaitNanos = now();
      }
    }

    private void remove(Permit permit) {
      endWait(permit);
      if (permit.isGranted) {
        grantedBytes -= permit.bytes;
        round.give(permit.bytes, permit.period);
      }
      boolean hasStalled = !waiting.isEmpty() && permit.isReceived && now() - permit.sinceNanos >= STALL_NANOS;
      while (hasStalled && !waiting.isEmpty() && now() - waiting.getFirst().sinceNanos >= STALL_NANOS) {
        Permit first = waiting.getFirst();
        endWait(first);
        first.request.refuse();
      }
      round.add(this);
      round.resumeWaiting();
    }
  }
}

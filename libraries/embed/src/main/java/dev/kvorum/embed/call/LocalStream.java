package dev.kvorum.embed.call;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.Scheduler;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallStream;
import dev.kvorum.embed.scheduling.ClusterScheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The client's side of an in-process stream. Thread-safe.
final class LocalStream implements CallStream, LocalCall.Receiver {
  /// The member holds back further responses while this much is unread.
  private static final long UNREAD_BYTES_MAX = 1 << 20;

  private final Scheduler scheduler;
  /// Null if the stream has reached no member.
  private volatile @Nullable LocalCall call;

  // guarded by this

  private final Queue<byte[]> unread = new ArrayDeque<>();
  private long unreadBytes;
  private boolean hasEnded;
  private @Nullable CallException failure;
  private CompletableFuture<Boolean> changed = new CompletableFuture<>();

  LocalStream(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  void attach(LocalCall started) {
    call = started;
    started.status().whenComplete((ok, thrown) -> end(thrown instanceof CallException refusal ? refusal : null));
  }

  /// @param reason null for the status OK
  synchronized void end(@Nullable CallException reason) {
    hasEnded = true;
    failure = reason;
    changed.complete(true);
  }

  @Override
  public synchronized void receive(byte[] response) {
    unread.add(response);
    unreadBytes += response.length;
    changed.complete(true);
  }

  @Override
  public synchronized boolean hasRoom() {
    return unreadBytes < UNREAD_BYTES_MAX;
  }

  @Override
  public synchronized void send(byte[] message) throws CallException {
    LocalCall current = call;
    if (hasEnded || current == null) {
      throw failure == null ? new CallException(GrpcCode.CANCELED, "the call has ended", true) : failure;
    }
    current.offer(message);
  }

  @Override
  public void finish() {
    LocalCall current = call;
    if (current != null) {
      current.halfClose();
    }
  }

  @Override
  public byte @Nullable [] next() throws CallException, InterruptedException {
    return next(ClusterScheduler.NO_TIMEOUT);
  }

  @Override
  public byte @Nullable [] next(Duration patience) throws CallException, InterruptedException {
    return next(TimeUnit.NANOSECONDS.convert(patience));
  }

  private byte @Nullable [] next(long timeoutNanos) throws CallException, InterruptedException {
    CompletableFuture<?> available = whenAvailable();
    if (!available.isDone()) {
      scheduler.pause(timeoutNanos, available);
    }
    return take();
  }

  private synchronized CompletableFuture<?> whenAvailable() {
    if (unread.isEmpty() && !hasEnded && changed.isDone()) {
      changed = new CompletableFuture<>();
    }
    return changed;
  }

  private synchronized byte @Nullable [] take() throws CallException {
    byte[] response = unread.poll();
    LocalCall current = call;
    if (response != null) {
      boolean hadRoom = hasRoom();
      unreadBytes -= response.length;
      if (!hadRoom && hasRoom() && current != null) {
        current.resume();
      }
    } else if (failure != null) {
      throw failure;
    } else if (!hasEnded) {
      throw new CallException(GrpcCode.DEADLINE_EXCEEDED, EtcdError.CONTEXT_DEADLINE_EXCEEDED.message(), true);
    }
    return response;
  }

  @Override
  public void close() {
    LocalCall current = call;
    if (current != null) {
      current.fail(LocalCalls.cancelled(true));
    }
  }
}

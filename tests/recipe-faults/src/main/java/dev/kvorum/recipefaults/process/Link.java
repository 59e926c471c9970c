package dev.kvorum.recipefaults.process;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import dev.kvorum.client.rpc.Calls;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The network between one process and the members. Thread-safe.
///
/// The link has its own threads, so a request that was sent still arrives after a pause or the death of the process.
public final class Link implements Calls {
  private static final long LATE_NANOS_MAX = TimeUnit.SECONDS.toNanos(12);

  private enum Outcome {
    LOST_REQUEST,
    LOST_RESPONSE,
    LATE_REQUEST,
    LATE_RESPONSE,
    /// The caller sees a failure, and the request arrives after the caller's next requests.
    REQUEST_AFTER_FAILURE,
    DELIVERED
  }

  private final Calls transport;
  private final ProcessScheduler process;
  private final ProcessScheduler network;
  private final Journal journal;
  private final Queue<LinkStream> streams = new ConcurrentLinkedQueue<>();
  /// When the process first tried to revoke each lease.
  private final Map<Long, Long> revocationNanos = new ConcurrentHashMap<>();
  private final CompletableFuture<Boolean> healed = new CompletableFuture<>();
  private volatile CompletableFuture<Boolean> connected = CompletableFuture.completedFuture(true);
  private volatile int faultPercent;

  Link(Calls transport, ProcessScheduler process, ProcessScheduler network, Journal journal) {
    this.transport = transport;
    this.process = process;
    this.network = network;
    this.journal = journal;
  }

  static CallException reset() {
    return new CallException(GrpcCode.UNAVAILABLE, "connection reset", true);
  }

  /// The share of the calls whose request or response is lost or late.
  public void setFaultPercent(int percent) {
    faultPercent = percent;
  }

  /// Holds back all messages until [#reconnect].
  public void partition() {
    connected = new CompletableFuture<>();
  }

  public void reconnect() {
    connected.complete(true);
  }

  /// Ends the open streams, and drops the messages that they hold back.
  public void resetStreams() {
    for (LinkStream stream = streams.poll(); stream != null; stream = streams.poll()) {
      stream.end(reset());
    }
  }

  /// Ends the losses, and delivers the late messages.
  public void heal() {
    faultPercent = 0;
    healed.complete(true);
  }

  /// Whether the process has tried to revoke `lease` before `nanos` on its clock.
  public boolean hasRevokedBefore(long lease, long nanos) {
    Long revokedNanos = revocationNanos.get(lease);
    return revokedNanos != null && revokedNanos - nanos < 0;
  }

  private void recordRevocation(byte[] request) {
    try {
      ProtoReader in = new ProtoReader(request);
      in.next();
      revocationNanos.putIfAbsent(in.number(), process.nanos());
    } catch (WireFormatException e) {
      throw new IllegalArgumentException(e);
    }
  }

  @Override
  public CompletableFuture<byte[]> ask(String method, byte[] request, CallOptions options) {
    if (method.equals("etcdserverpb.Lease/LeaseRevoke")) {
      recordRevocation(request);
    }
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    Duration timeout = options.patience();
    if (timeout != null) {
      network.timer(timeout.toNanos()).thenRun(() -> expire(result));
    }
    network.run(() -> exchange(() -> transport.ask(method, request, options), result));
    return result;
  }

  private void expire(CompletableFuture<byte[]> result) {
    if (!result.isDone()) {
      fail(result, new CallException(GrpcCode.DEADLINE_EXCEEDED, "context deadline exceeded", true));
    }
  }

  private void exchange(Supplier<CompletableFuture<byte[]>> call, CompletableFuture<byte[]> result) {
    Outcome outcome = drawOutcome();
    if (outcome == Outcome.LOST_REQUEST || outcome == Outcome.REQUEST_AFTER_FAILURE) {
      fail(result, reset());
    }
    travel(outcome == Outcome.LATE_REQUEST || outcome == Outcome.REQUEST_AFTER_FAILURE);
    if (outcome == Outcome.LOST_REQUEST) {
      return;
    }
    CompletableFuture<byte[]> response = call.get();
    response.handle((_, _) -> true).join();
    travel(outcome == Outcome.LATE_RESPONSE);
    if (outcome == Outcome.LOST_RESPONSE) {
      fail(result, reset());
    } else if (response.isCompletedExceptionally()) {
      fail(result, response.exceptionNow());
    } else {
      process.run(() -> result.complete(response.resultNow()));
    }
  }

  private Outcome drawOutcome() {
    if (network.random().nextInt(100) >= faultPercent) {
      return Outcome.DELIVERED;
    }
    Outcome outcome = Outcome.values()[network.random().nextInt(Outcome.DELIVERED.ordinal())];
    journal.count("faults", outcome.name().toLowerCase(Locale.ROOT).replace('_', ' '));
    return outcome;
  }

  private void travel(boolean isLate) {
    if (isLate) {
      long nanos = network.random().nextLong(LATE_NANOS_MAX >> network.random().nextInt(6));
      CompletableFuture.anyOf(healed, network.timer(nanos)).join();
    }
    connected.join();
  }

  private void fail(CompletableFuture<byte[]> result, Throwable failure) {
    process.run(() -> result.completeExceptionally(failure));
  }

  @Override
  public CallStream open(String method, CallOptions options) {
    Runnable travel = () -> travel(network.random().nextInt(1000) < faultPercent);
    LinkStream stream = new LinkStream(() -> transport.open(method, options), network, travel);
    streams.add(stream);
    return stream;
  }

  @Override
  public void close() {
    resetStreams();
    network.run(transport::close);
  }
}

package dev.kvorum.interop.placement;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrpc;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.PutResponse;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.rig.Node;
import dev.kvorum.testing.Await;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/// Puts of new keys at a fixed rate, through all members in turn. A linearizable read and a lease renewal follow every
/// tenth put. No request is repeated. On a machine that cannot keep up, the rate falls.
final class PacedLoad implements AutoCloseable {
  private static final int PUTS_PER_READ = 10;
  private static final long DEADLINE_SECONDS = 30;
  private static final int IN_FLIGHT_MAX = 300;
  private static final long CATCH_UP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  private final List<Node> nodes;
  private final long lease;
  private final long firstRevision;
  private final Thread sender;
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLong inFlight = new AtomicLong();
  private final AtomicLong acknowledgedRevision = new AtomicLong();
  private final AtomicLong slowestNanos = new AtomicLong();
  private final AtomicLong puts = new AtomicLong();
  private volatile boolean isStopped;

  PacedLoad(List<Node> nodes, int putsPerSecond) {
    this.nodes = nodes;
    var granted = nodes.getFirst().leases().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build());
    this.lease = granted.getID();
    this.firstRevision = granted.getHeader().getRevision();
    this.sender = Thread.ofPlatform().name("load").start(() -> send(TimeUnit.SECONDS.toNanos(1) / putsPerSecond));
  }

  private void send(long intervalNanos) {
    for (long dueNanos = System.nanoTime(); !isStopped; dueNanos += intervalNanos) {
      Await.until("requests end", () -> inFlight.get() < IN_FLIGHT_MAX);
      dueNanos = Math.max(dueNanos, System.nanoTime() - CATCH_UP_NANOS_MAX);
      Await.pause(dueNanos - System.nanoTime());
      long number = puts.getAndIncrement();
      put(node(number), ByteString.copyFromUtf8("k" + number));
      if (number % PUTS_PER_READ == 0) {
        read(node(number / PUTS_PER_READ));
        renew(node(number / PUTS_PER_READ));
      }
    }
  }

  private Node node(long turn) {
    return nodes.get((int) (turn % nodes.size()));
  }

  private static KVGrpc.KVStub keys(Node node) {
    return KVGrpc.newStub(node.channel()).withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
  }

  private void put(Node node, ByteString key) {
    Predicate<PutResponse> isRight =
        put -> acknowledgedRevision.accumulateAndGet(put.getHeader().getRevision(), Math::max) > firstRevision;
    keys(node).put(PutRequest.newBuilder().setKey(key).setValue(key).build(), new Answer<>("put", node, isRight));
  }

  private void read(Node node) {
    long acknowledged = acknowledgedRevision.get();
    Predicate<RangeResponse> isRight = range -> range.getHeader().getRevision() >= acknowledged;
    RangeRequest request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k0")).build();
    keys(node).range(request, new Answer<>("read", node, isRight));
  }

  private void renew(Node node) {
    StreamObserver<LeaseKeepAliveRequest> stream =
        LeaseGrpc.newStub(node.channel())
            .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
            .leaseKeepAlive(new Answer<LeaseKeepAliveResponse>("renewal", node, renewal -> renewal.getTTL() > 0));
    stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    stream.onCompleted();
  }

  private final class Answer<A> implements StreamObserver<A> {
    private final long sentNanos = System.nanoTime();
    private final String what;
    private final Predicate<A> isRight;
    private String failure = "no answer";

    Answer(String kind, Node node, Predicate<A> isRight) {
      this.what = kind + " at " + node.name();
      this.isRight = isRight;
      inFlight.incrementAndGet();
    }

    @Override
    public void onNext(A answer) {
      failure = isRight.test(answer) ? "" : "the wrong answer " + answer;
    }

    @Override
    public void onError(Throwable error) {
      failure = error.toString();
      onCompleted();
    }

    @Override
    public void onCompleted() {
      if (!failure.isEmpty()) {
        failures.add(what + ": " + failure);
      }
      slowestNanos.accumulateAndGet(System.nanoTime() - sentNanos, Math::max);
      inFlight.decrementAndGet();
    }
  }

  /// Waits until that many more puts have been sent. Fails if a request has failed.
  void awaitPuts(int count) {
    requireNoFailure();
    long target = puts.get() + count;
    Await.until(count + " more puts are sent", () -> puts.get() >= target);
  }

  long puts() {
    return puts.get();
  }

  private void requireNoFailure() {
    assertThat(failures.stream().distinct().limit(10)).as("some of %d failures", failures.size()).isEmpty();
  }

  /// Ends the load, and checks that no request has failed and that each put was applied once.
  void verify() {
    close();
    Await.until("all requests have ended", () -> inFlight.get() == 0);
    System.out.printf(
        "%,d puts, %,d failed requests, the slowest request took %,d ms%n",
        puts.get(), failures.size(), TimeUnit.NANOSECONDS.toMillis(slowestNanos.get()));
    requireNoFailure();
    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setRangeEnd(ByteString.copyFromUtf8("l"))
            .setCountOnly(true)
            .build();
    for (Node node : nodes) {
      RangeResponse range = node.keys().range(all);
      assertThat(range.getCount()).as("keys at %s", node).isEqualTo(puts.get());
      assertThat(range.getHeader().getRevision() - firstRevision).as("revisions at %s", node).isEqualTo(puts.get());
    }
  }

  @Override
  public void close() {
    isStopped = true;
    Await.until("the load has stopped", () -> !sender.isAlive());
  }
}

package dev.kvorum.interop.trial;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.PutResponse;
import dev.kvorum.rig.Node;
import dev.kvorum.testing.Await;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Sends 250 puts per second through one member, without waiting for the responses.
final class SteadyWriter implements AutoCloseable {
  private static final long INTERVAL_MILLIS = 4;
  private static final long TIMEOUT_SECONDS = 2;
  private static final int KEYS = 100;

  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong revision = new AtomicLong();
  private volatile Node member;

  SteadyWriter(Node member) {
    this.member = member;
    var _ = timer.scheduleAtFixedRate(this::put, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
  }

  void writeThrough(Node other) {
    member = other;
  }

  /// The highest revision that was acknowledged.
  long revision() {
    return revision.get();
  }

  /// Waits until the cluster has acknowledged `count` more revisions.
  void awaitRevisions(int count) {
    long wanted = revision() + count;
    Await.until("revision " + wanted + " is acknowledged", () -> revision() >= wanted);
  }

  private void put() {
    long number = sent.incrementAndGet();
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k" + number % KEYS))
            .setValue(ByteString.copyFromUtf8("v" + number))
            .build();
    KVGrpc.newStub(member.channel()).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS).put(put, new Response());
  }

  private final class Response implements StreamObserver<PutResponse> {
    @Override
    public void onNext(PutResponse response) {
      revision.accumulateAndGet(response.getHeader().getRevision(), Math::max);
    }

    @Override
    public void onError(Throwable why) {
      // puts fail during an election
    }

    @Override
    public void onCompleted() {}
  }

  @Override
  public void close() {
    timer.close();
  }
}

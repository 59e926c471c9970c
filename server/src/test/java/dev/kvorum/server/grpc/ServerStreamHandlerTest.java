package dev.kvorum.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.etcdserverpb.MaintenanceGrpc;
import dev.kvorum.member.call.StreamReply;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.util.concurrent.DefaultEventExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A stream of answers over a connection that the test plays.
class ServerStreamHandlerTest {
  private static final long DEADLINE_SECONDS = 30;
  private static final int TOO_MANY = 1_000;

  private final DefaultEventExecutor loop = new DefaultEventExecutor();
  private final AtomicInteger written = new AtomicInteger();
  private final CompletableFuture<Status> closed = new CompletableFuture<>();

  @AfterEach
  void stop() {
    loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  private final class Call extends ServerCall<byte[], Encoded> {
    private final boolean reads;

    /// @param reads all at once, so that gRPC never has anything queued; else nothing at all
    Call(boolean reads) {
      this.reads = reads;
    }

    @Override
    public boolean isReady() {
      return reads;
    }

    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(Encoded message) {
      written.incrementAndGet();
    }

    @Override
    public void close(Status status, Metadata trailers) {
      closed.complete(status);
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<byte[], Encoded> getMethodDescriptor() {
      return RpcMethod.of(MaintenanceGrpc.getSnapshotMethod());
    }
  }

  private StreamReply<Encoded> open(Call call, long stallNanos) throws Exception {
    AtomicReference<StreamReply<Encoded>> opened = new AtomicReference<>();
    Gate gate =
        new Gate(
            () -> true, () -> false, RpcObserver.NONE, CallTracer.NONE, new OpenStreams(), new RequestStats(0),
            stallNanos);
    ServerStreamHandler<byte[]> handler =
        new ServerStreamHandler<>(
            new RequestParser<>(bytes -> bytes, 100), gate, (request, caller, reply) -> opened.set(reply));
    loop.submit(
            () -> {
              ServerCall.Listener<byte[]> listener = handler.startCall(call, new Metadata());
              listener.onMessage(new byte[0]);
              listener.onHalfClose();
            })
        .get(DEADLINE_SECONDS, TimeUnit.SECONDS);
    return opened.get();
  }

  /// Else a database that nobody reads would keep all its pages for ever.
  @Test
  void aPeerThatReadsNothingIsGivenUpAndItsAnswerIsLetGo() throws Exception {
    StreamReply<Encoded> reply = open(new Call(false), TimeUnit.MILLISECONDS.toNanos(1));
    CompletableFuture<Boolean> letGo = new CompletableFuture<>();
    reply.onReady(() -> letGo.complete(reply.isCancelled()));
    reply.next(Encoded.EMPTY);
    assertThat(closed.get(DEADLINE_SECONDS, TimeUnit.SECONDS).getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
    assertThat(letGo.get(DEADLINE_SECONDS, TimeUnit.SECONDS)).isTrue();
  }

  /// gRPC knows of nothing before it is written, which a busy loop may come to late: what is on its way counts as well.
  @Test
  void aBusyLoopIsNotHandedMoreThanItsStreamMayHaveOnTheWay() throws Exception {
    StreamReply<Encoded> reply = open(new Call(true), 0);
    Semaphore ready = new Semaphore(0);
    reply.onReady(ready::release);

    CountDownLatch busy = new CountDownLatch(1);
    loop.execute(() -> awaitUnchecked(busy));
    int handed = 0;
    while (reply.isReady() && handed < TOO_MANY) {
      reply.next(Encoded.EMPTY);
      handed++;
    }
    assertThat(handed).isBetween(1, 4);
    assertThat(written).hasValue(0);
    busy.countDown();
    assertThat(ready.tryAcquire(handed, DEADLINE_SECONDS, TimeUnit.SECONDS)).as("told that there is room").isTrue();
    assertThat(written).hasValue(handed);
    assertThat(reply.isReady()).isTrue();
  }

  private static void awaitUnchecked(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}

package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchGrpc;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.env.Failpoints;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.testing.Await;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Streams and requests have separate memory, so that neither displaces the other.
class StreamMemoryTest {
  private static final WatchRequest CREATE =
      WatchRequest.newBuilder()
          .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
          .build();

  @TempDir Path directory;

  private final MemoryBudget memory = new MemoryBudget(4L << 20);
  private EtcdServer server;
  private ManagedChannel channel;

  @BeforeEach
  void start() throws Exception {
    server =
        TestServer.start(
            TestServer.config(directory), SharedResources.create(memory, Failpoints.NONE), TimeUnit.MINUTES.toNanos(1));
    channel = TestServer.channel(server);
    put();
  }

  @AfterEach
  void stop() throws Exception {
    channel.shutdownNow().awaitTermination(30, TimeUnit.SECONDS);
    Await.until("the end of all streams", () -> memory.connectionBytes() == 0);
    TestServer.stopWhenIdle(server);
  }

  private void put() {
    ByteString value = ByteString.copyFrom(new byte[20_000]);
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("other")).setValue(value).build();
    assertThat(KVGrpc.newBlockingStub(channel).put(put).hasHeader()).isTrue();
  }

  /// Opens a stream with one watcher.
  private Status.Code watch() throws Exception {
    CompletableFuture<Status.Code> first = new CompletableFuture<>();
    StreamObserver<WatchResponse> responses =
        new StreamObserver<>() {
          @Override
          public void onNext(WatchResponse response) {
            first.complete(response.getCanceled() ? Status.Code.CANCELLED : Status.Code.OK);
          }

          @Override
          public void onError(Throwable failure) {
            first.complete(Status.fromThrowable(failure).getCode());
          }

          @Override
          public void onCompleted() {}
        };
    WatchGrpc.newStub(channel).watch(responses).onNext(CREATE);
    return first.get(30, TimeUnit.SECONDS);
  }

  @Test
  void aWatchIsCreatedWhileRequestsFillTheBudget() throws Exception {
    long all = memory.limitBytes();
    memory.force(all);
    Status.Code code = watch();
    memory.give(all);

    assertThat(code).isEqualTo(Status.Code.OK);
  }

  @Test
  void idleWatchesEndAtAStatusThatClientsRetryAndLeaveRoomForRequests() throws Exception {
    int watches = 0;
    Status.Code code = watch();
    for (; code == Status.Code.OK && watches < 10_000; code = watch()) {
      watches++;
    }

    assertThat(code).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(watches).isGreaterThan(1_000);
    assertThat(memory.hasRoomForConnection()).isTrue();
    put();
  }
}

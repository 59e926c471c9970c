package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrpc;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.MaintenanceGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.SnapshotRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchGrpc;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.api.v3electionpb.CampaignRequest;
import dev.kvorum.api.v3electionpb.ElectionGrpc;
import dev.kvorum.api.v3electionpb.LeaderRequest;
import dev.kvorum.api.v3lockpb.LockGrpc;
import dev.kvorum.api.v3lockpb.LockRequest;
import dev.kvorum.api.v3lockpb.UnlockRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.testing.Await;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What a stop does to the calls that are running.
@Timeout(60)
class StopTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");
  private static final int VALUES = 8;
  private static final int VALUE_BYTES = 500_000;

  @TempDir Path directory;
  private EtcdServer server;
  private InetSocketAddress address;
  private ManagedChannel channel;
  private Thread stopping;

  /// The request timeout is 105 s, so a stop that waits for it fails the test.
  @BeforeEach
  void start() throws Exception {
    start("--election-timeout=50000");
  }

  private void start(String flag) throws Exception {
    server = TestServer.start(directory, flag);
    address = server.clientAddresses().getFirst();
    channel =
        NettyChannelBuilder.forAddress(address).usePlaintext().flowControlWindow(65_535)
            .maxInboundMessageSize(Integer.MAX_VALUE).build();
    stopping = Thread.ofPlatform().daemon().unstarted(server::stop);
  }

  @AfterEach
  void close() {
    channel.shutdownNow();
    server.stop();
  }

  private void awaitRunning(int calls) throws Exception {
    Await.until("calls are running", () -> server.node().calls().running().count() == calls);
  }

  /// Returns when the server has closed an idle connection, as it does at the start of a stop.
  private void beginStop() throws Exception {
    try (RawConnection idle = new RawConnection(address)) {
      idle.send(RawConnection.ascii("GET /version HTTP/1.1\r\nHost: a\r\n\r\n"));
      assertThat(idle.read(12)).isEqualTo("HTTP/1.1 200");
      stopping.start();
      idle.readAll();
    }
  }

  private boolean refusesConnections() {
    try (var _ = new Socket(address.getAddress(), address.getPort())) {
      return false;
    } catch (IOException e) {
      return true;
    }
  }

  private RawConnection beginGatewayPut() throws Exception {
    RawConnection put = new RawConnection(address);
    put.send(RawConnection.ascii("POST /v3/kv/put HTTP/1.1\r\nHost: a\r\nContent-Length: 14\r\n\r\n{\"key\":"));
    awaitRunning(1);
    return put;
  }

  private BlockingClientCall<WatchRequest, WatchResponse> watch() throws Exception {
    var watch = WatchGrpc.newBlockingV2Stub(channel).watch();
    watch.write(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY)).build());
    assertThat(watch.read().getCreated()).isTrue();
    return watch;
  }

  private void putLargeValues(IntFunction<String> key) throws Exception {
    for (int i = 0; i < VALUES; i++) {
      TestServer.put(server.member(), Bytes.utf8(key.apply(i)), Bytes.wrap(new byte[VALUE_BYTES]));
    }
  }

  @Test
  void aPutThatIsStillArrivingIsAnswered() throws Exception {
    try (RawConnection put = new RawConnection(address)) {
      put.send(RawConnection.join(RawConnection.PREFACE, RawConnection.call(1, "etcdserverpb.KV/Put")));
      awaitRunning(1);
      beginStop();
      assertThat(stopping.join(Duration.ofMillis(300))).as("has stopped").isFalse();
      put.send(RawConnection.message(1, PutRequest.newBuilder().setKey(KEY).build(), true));
      assertThat(put.awaitAnswer(1)).as("ends without a response").isFalse();
    }
    stopping.join();
  }

  /// Otherwise this member could expire a lease that its client has no way to renew.
  @Test
  void streamsAreServedUntilAGatewayRequestIsAnswered() throws Exception {
    var watch = watch();
    LeaseGrpc.newBlockingStub(channel).leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build());
    var renewals = LeaseGrpc.newBlockingV2Stub(channel).leaseKeepAlive();
    LeaseKeepAliveRequest renewal = LeaseKeepAliveRequest.newBuilder().setID(7).build();
    renewals.write(renewal);
    renewals.read();
    awaitRunning(0);
    try (RawConnection put = beginGatewayPut()) {
      beginStop();
      renewals.write(renewal);
      assertThat(renewals.read().getTTL()).isPositive();
      put.send(RawConnection.ascii("\"YQ==\"}"));
      assertThat(put.readAll()).startsWith("HTTP/1.1 200 OK\r\n").contains("\"revision\":\"2\"");
    }
    assertThatThrownBy(watch::read).hasMessage("UNAVAILABLE: etcdserver: server stopped");
    assertThatThrownBy(renewals::read).hasMessage("UNAVAILABLE: etcdserver: server stopped");
    stopping.join();
  }

  @Test
  void aSnapshotAndLargeRangesAreSentToTheirEnd() throws Exception {
    putLargeValues(i -> "key" + i);
    RangeRequest all = RangeRequest.newBuilder().setKey(KEY).setRangeEnd(ByteString.copyFromUtf8("l")).build();
    var snapshot = MaintenanceGrpc.newBlockingStub(channel).snapshot(SnapshotRequest.getDefaultInstance());
    long snapshotBytes = snapshot.next().getBlob().size();
    ClientCall<RangeRequest, RangeResponse> range = channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
    CompletableFuture<RangeResponse> ranged = new CompletableFuture<>();
    range.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(RangeResponse response) {
            ranged.complete(response);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            ranged.completeExceptionally(status.asException());
          }
        },
        new Metadata());
    range.sendMessage(all);
    range.halfClose();
    awaitRunning(2);
    beginStop();
    while (snapshot.hasNext()) {
      snapshotBytes += snapshot.next().getBlob().size();
    }
    assertThat(snapshotBytes).isGreaterThan(VALUES * VALUE_BYTES);
    range.request(1);
    assertThat(ranged.get().getKvsCount()).isEqualTo(VALUES);
    stopping.join();
  }

  @Test
  void endlessStreamsAndSilentConnectionsDoNotDelayAStop() throws Exception {
    var observe = ElectionGrpc.newBlockingV2Stub(channel).observe(LeaderRequest.newBuilder().setName(KEY).build());
    watch();
    putLargeValues(i -> "key"); // the watcher does not read these
    try (RawConnection withoutBytes = new RawConnection(address);
        RawConnection withoutAnswers = new RawConnection(address)) {
      withoutAnswers.send(RawConnection.PREFACE);
      beginStop();
      stopping.join();
      assertThat(withoutBytes.readAll()).isEmpty();
      assertThat(withoutAnswers.readAll()).contains("graceful_stop");
    }
    assertThatThrownBy(observe::read).hasMessageStartingWith("UNAVAILABLE");
  }

  @Test
  void openConnectionsAreServedUntilAWaitingCallHasItsLock() throws Exception {
    LockRequest lock = LockRequest.newBuilder().setName(KEY).build();
    ByteString held = LockGrpc.newBlockingStub(channel).lock(lock).getKey();
    var waiter = LockGrpc.newFutureStub(channel).lock(lock);
    Await.until("the call waits", () -> !server.member().turns().isEmpty());

    stopping.start();
    assertThat(stopping.join(Duration.ofSeconds(1))).as("has stopped").isFalse();
    Await.until("a balancer's check would fail", this::refusesConnections);
    LockGrpc.newBlockingStub(channel).unlock(UnlockRequest.newBuilder().setKey(held).build());

    assertThat(waiter.get().getKey()).isNotEqualTo(held);
    stopping.join();
  }

  @Test
  void callsThatStillWaitForALockOrAnElectionAreRepeatedAndLeaveNoKey() throws Exception {
    close();
    start("--election-timeout=500"); // the request timeout is 6 s
    LockRequest lock = LockRequest.newBuilder().setName(KEY).build();
    ByteString held = LockGrpc.newBlockingStub(channel).lock(lock).getKey();
    awaitRunning(0);
    var waiter = LockGrpc.newFutureStub(channel).lock(lock);
    var candidate = ElectionGrpc.newFutureStub(channel).campaign(CampaignRequest.newBuilder().setName(KEY).build());
    awaitRunning(2);
    Await.until("a call waits", () -> !server.member().turns().isEmpty());

    long startNanos = System.nanoTime();
    server.stop();

    assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(Duration.ofSeconds(6));
    for (var call : List.of(waiter, candidate)) {
      // grpc-java repeats a refused stream by itself, on a new connection
      assertThatThrownBy(call::get).hasMessageContaining("UNAVAILABLE").hasRootCauseInstanceOf(ConnectException.class);
    }
    close();
    start();
    RangeRequest all = RangeRequest.newBuilder().setKey(KEY).setRangeEnd(ByteString.copyFromUtf8("l")).build();
    assertThat(KVGrpc.newBlockingStub(channel).range(all).getKvsList()).map(KeyValue::getKey).containsExactly(held);
  }

  @Test
  void aKilledMemberDoesNotWaitForItsCalls() throws Exception {
    try (RawConnection put = beginGatewayPut()) {
      server.node().close();
      server.stop();
      assertThat(put.readAll()).isEmpty();
    }
  }
}

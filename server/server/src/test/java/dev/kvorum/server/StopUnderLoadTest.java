package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.LeaseGrpc;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.MaintenanceGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.SnapshotRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchGrpc;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.env.Failpoints;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.testing.Ports;
import dev.kvorum.testing.Tier;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clients go on at another member after "unavailable". After "cancelled", Go's and Java's end a watch for good.
class StopUnderLoadTest {
  private static final int ROUNDS = Tier.count(2, 5);
  private static final int OPEN_AT_ONCE = 50;
  private static final int OPEN_AT_LAST = 1_000;
  private static final int REFUSED_ENOUGH = 200;
  private static final long BUDGET_BYTES = 1L << 40;
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  @TempDir Path directory;

  /// From then on clients end no call by themselves.
  private volatile boolean stopping;

  /// A kind of call, and what a client says on it.
  private record Kind<Q, A>(MethodDescriptor<Q, A> method, Q request, boolean endless) {}

  private static final List<Kind<?, ?>> KINDS =
      List.of(
          new Kind<>(
              WatchGrpc.getWatchMethod(),
              WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY)).build(),
              true),
          new Kind<>(LeaseGrpc.getLeaseKeepAliveMethod(), LeaseKeepAliveRequest.newBuilder().setID(7).build(), true),
          new Kind<>(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance(), false),
          new Kind<>(KVGrpc.getRangeStreamMethod(), RangeRequest.newBuilder().setKey(KEY).build(), false),
          new Kind<>(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(KEY).build(), false),
          new Kind<>(KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(KEY).build(), false));

  @Test
  void noCallEndsOtherwiseThanUnavailableHoweverYoungItIs() throws Exception {
    Map<String, Integer> ends = new ConcurrentHashMap<>();
    // The clients go on dialling after a stop, so no other server may get the port.
    ServerConfig config = TestServer.config(directory, "--listen-client-urls=http://127.0.0.1:" + Ports.reserve());
    // The budget has room for all calls that can be open at once, however late the stop begins.
    SharedResources shared =
        SharedResources.create(new MemoryBudget(BUDGET_BYTES), Failpoints.NONE);
    for (int round = 0; round < ROUNDS; round++) {
      stopping = false;
      EtcdServer server = TestServer.start(config, shared, PATIENCE.toNanos());
      List<Thread> clients = new ArrayList<>();
      CountDownLatch busy = new CountDownLatch(KINDS.size());
      for (Kind<?, ?> kind : KINDS) {
        Runnable client = () -> callOn(server.clientAddresses().getFirst(), kind, busy, ends);
        clients.add(Thread.ofPlatform().daemon().start(client));
      }
      assertThat(busy.await(30, TimeUnit.SECONDS)).as("all kinds of calls are under way").isTrue();
      stopping = true;
      server.stop();
      for (Thread client : clients) {
        assertThat(client.join(Duration.ofSeconds(30))).as("its calls have ended").isTrue();
      }
    }
    assertThat(ends.keySet()).as("how calls ended: %s", ends).contains("Watch UNAVAILABLE");
    assertThat(ends.keySet()).as("how calls ended: %s", ends).allMatch(end -> end.matches(".* (UNAVAILABLE|OK)"));
    assertThat(ends.keySet()).as("how calls ended: %s", ends).doesNotContain("Watch OK", "LeaseKeepAlive OK");
  }

  /// Opens calls until some find no server. The oldest calls are closed to make room.
  private <Q, A> void callOn(
      InetSocketAddress address, Kind<Q, A> kind, CountDownLatch busy, Map<String, Integer> ends) {
    ManagedChannel channel = NettyChannelBuilder.forAddress(address).usePlaintext().build();
    Deque<Call<Q, A>> open = new ArrayDeque<>();
    AtomicInteger refused = new AtomicInteger();
    for (int begun = 0; refused.get() < REFUSED_ENOUGH; begun++) {
      open.add(new Call<>(channel, kind, ends, refused));
      if (!stopping && open.size() > OPEN_AT_ONCE) {
        open.remove().giveUp();
      } else if (open.size() > OPEN_AT_LAST) {
        open.remove().ended.join();
      }
      if (begun == OPEN_AT_ONCE) {
        busy.countDown();
      }
    }
    open.forEach(call -> call.ended.join());
    channel.shutdownNow();
  }

  private static final class Call<Q, A> extends ClientCall.Listener<A> {
    final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CompletableFuture<Void> answered = new CompletableFuture<>();
    private final Kind<Q, A> kind;
    private final Map<String, Integer> ends;
    private final AtomicInteger refused;
    private final ClientCall<Q, A> call;
    private volatile boolean givenUp;

    Call(ManagedChannel channel, Kind<Q, A> kind, Map<String, Integer> ends, AtomicInteger refused) {
      this.kind = kind;
      this.ends = ends;
      this.refused = refused;
      this.call = channel.newCall(kind.method(), CallOptions.DEFAULT.withDeadlineAfter(PATIENCE));
      call.start(this, new Metadata());
      call.request(Integer.MAX_VALUE);
      call.sendMessage(kind.request());
      if (!kind.endless()) {
        call.halfClose();
      }
    }

    /// Waits for the first answer. Otherwise a fast client fills the queues of a slow server with cancelled calls.
    void giveUp() {
      answered.join();
      givenUp = true;
      call.cancel("room for the next", null);
    }

    @Override
    public void onMessage(A answer) {
      answered.complete(null);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (!givenUp) {
        ends.merge(kind.method().getBareMethodName() + " " + meaning(status), 1, Integer::sum);
        refused.addAndGet(status.isOk() ? 0 : 1);
      }
      answered.complete(null);
      ended.complete(null);
    }

    /// The client does not know of what it could not send any more, since the connection was closed at that moment.
    private static Status.Code meaning(Status status) {
      return status.getCode() == Status.Code.UNKNOWN && status.getCause() instanceof ClosedChannelException
          ? Status.Code.UNAVAILABLE
          : status.getCode();
    }
  }
}

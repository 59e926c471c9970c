package dev.kvorum.server.abandon;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disks;
import dev.kvorum.env.Failpoints;
import dev.kvorum.env.RealWorld;
import dev.kvorum.member.Member;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.WaitQueue;
import dev.kvorum.server.EtcdServer;
import dev.kvorum.server.MemberSettings;
import dev.kvorum.server.ServerEnvironment;
import dev.kvorum.server.config.Arguments;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.config.StartRequest;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.tls.Handshakes;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// A leader, and the follower that the clients call. No timeout of theirs is as short as the patience of [#await], so a
/// request that leaves its queue does so because its client has gone.
public final class TwoMembers {
  private static final long BUDGET_BYTES = 24 << 20;
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  final StallingLoops leaderLoops = new StallingLoops();
  final StallingLoops followerLoops = new StallingLoops();
  private final EventLoops sockets = new EventLoops(1);
  private final Handshakes handshakes = new Handshakes(1, 1);
  private final List<Lifetime> occupants = new ArrayList<>();
  private final EtcdServer leader;
  private final EtcdServer follower;

  /// What the follower holds for clients.
  record Load(int queued, long chargedBytes) {
    static final Load NONE = new Load(0, 0);
  }

  TwoMembers(Path directory) throws Exception {
    List<String> urls = List.of("http://127.0.0.1:" + Ports.reserve(), "http://127.0.0.1:" + Ports.reserve());
    leader = start(directory, urls, 0, leaderLoops);
    follower = start(directory, urls, 1, followerLoops);
    await(
        "an election",
        () -> {
          leader().campaignIfLeaderless();
          return leader().isLeader();
        });
    follower.whenReady().get(30, TimeUnit.SECONDS);
    follower.serveClients();
    await("the cluster has a version", () -> follower().clusterVersion() != null);
  }

  private EtcdServer start(Path directory, List<String> urls, int number, StallingLoops loops) throws IOException {
    List<String> words =
        List.of(
            "--name=m" + number, "--data-dir=" + directory.resolve("m" + number), "--unsafe-no-fsync",
            "--listen-client-urls=http://127.0.0.1:0", "--advertise-client-urls=http://127.0.0.1:0",
            "--listen-peer-urls=" + urls.get(number), "--initial-advertise-peer-urls=" + urls.get(number),
            "--initial-cluster=m0=" + urls.get(0) + ",m1=" + urls.get(1), "--election-timeout=50000",
            "--initial-election-tick-advance=false", "--bcrypt-cost=4", "--max-txn-ops=5000");
    ServerConfig config = ((StartRequest.Serve) Arguments.read("etcd", words, Map.of(), () -> "")).config();
    ServerEnvironment environment =
        new ServerEnvironment(
            RealWorld.create(Disks.ofThisMachine(), loops, Failpoints.NONE), new MemoryBudget(BUDGET_BYTES),
            loops.workers(), sockets, sockets, handshakes);
    return EtcdServer.start(config, MemberSettings.ofNode(config), environment, (what, cause) -> {});
  }

  public EtcdServer server() {
    return follower;
  }

  Member follower() {
    return follower.member();
  }

  Member leader() {
    return leader.member();
  }

  /// The requests of clients in all queues of the follower. Its own requests come and go.
  int queued() {
    return follower().fairness().queues().stream()
        .filter(queue -> queue.size() > 0)
        .mapToInt(TwoMembers::ofClients)
        .sum();
  }

  private static int ofClients(WaitQueue<?> queue) {
    Supplier<Long> count =
        () -> queue.waiting().stream().filter(wait -> wait.caller().lifetime() != Lifetime.ENDLESS).count();
    return CompletableFuture.supplyAsync(count, queue.owner()).orTimeout(20, TimeUnit.SECONDS).join().intValue();
  }

  Load load() {
    return new Load(queued(), follower().memory().usedBytes());
  }

  void awaitLoad(Load expected) throws Exception {
    Await.until(() -> load() + " is " + expected, PATIENCE, () -> load().equals(expected));
  }

  long keys(String prefix) {
    try (KvView view = follower().view()) {
      return view.count(KeyRange.prefix(Bytes.utf8(prefix)), 0);
    }
  }

  /// Makes a call without a transport, and waits for its response.
  static void call(BiConsumer<Caller, Reply<Encoded>> call) throws Exception {
    CompletableFuture<Encoded> done = new CompletableFuture<>();
    call.accept(Caller.LOCAL, Reply.of(done::complete, done::completeExceptionally));
    done.get(30, TimeUnit.SECONDS);
  }

  static void put(Member member, String key, int bytes) throws Exception {
    Request.Put put = Request.Put.of(Bytes.utf8(key), Bytes.wrap(new byte[bytes]));
    call((caller, reply) -> member.kv().put(put, caller, reply));
  }

  /// Makes `count` calls of different clients, which keep what they get until [#release]. The last ones must wait.
  void occupy(int count, BiConsumer<Caller, Reply<Encoded>> call) throws Exception {
    for (int i = 0; i < count; i++) {
      Lifetime lifetime = new Lifetime(follower().memory(), 1);
      occupants.add(lifetime);
      Caller caller = new Caller(null, null, "192.0.2." + i + ":1", Runnable::run).with(lifetime);
      lifetime.countFor(follower().fairness().memory().open(caller.client()));
      call.accept(caller, new UnreadReply(lifetime));
    }
    followerLoops.awaitBatch("raft");
    assertThat(queued()).as("occupants that wait").isPositive();
  }

  /// Ends all stalls and occupants.
  void release() {
    occupants.forEach(Lifetime::end);
    occupants.forEach(Lifetime::release);
    occupants.clear();
    leaderLoops.release();
    followerLoops.release();
  }

  void stop() {
    release();
    leader.node().closeWithoutTransfer();
    follower.node().closeWithoutTransfer();
    leader.stop();
    follower.stop();
    sockets.end();
    handshakes.end();
  }

  static void await(String what, Callable<Boolean> condition) {
    Await.until(what, PATIENCE, condition);
  }
}

package dev.kvorum.interop.twin;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.interop.twin.Scenario.Target;
import dev.kvorum.rig.ChildProcess;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Host;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.rig.SlowDisk;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The three members of one twin, their proxy, and the fault of a scenario.
final class FaultyCluster implements AutoCloseable {
  static final int MEMBERS = 3;

  /// With these flags, a hundred puts make a snapshot necessary.
  private static final List<String> SHORT_LOG = List.of("--snapshot-count=50", "--snapshot-catchup-entries=50");

  private static final String SNAPSHOT_BEGINS = "sending database snapshot";
  /// From the receiver's isolation until the cut. It is fixed, so that the fault lasts equally long on both twins.
  private static final Duration SNAPSHOT_PREPARATION = Duration.ofMillis(3_200);

  private static final Duration FOREVER = Duration.ofDays(1);

  /// A member that takes longer counts as lost. This bounds [AcceptedDifference#SLOWER_START].
  private static final Duration RESTART_LIMIT = Duration.ofSeconds(10);

  private final Scenario scenario;
  private final Setting setting;
  private final Cluster cluster;
  private final @Nullable Proxy proxy;
  private final List<SlowDisk> disks = new ArrayList<>();
  private final CompletableFuture<Duration> downtime = new CompletableFuture<>();
  private volatile Duration restart = Duration.ZERO;
  private volatile boolean hasExited;
  private @Nullable IdleLease lease;
  private volatile @Nullable CompletableFuture<Duration> leaseTime;

  FaultyCluster(Scenario scenario, Path directory) {
    this.scenario = scenario;
    setting = scenario.setting();
    for (int i = 0; i < MEMBERS && (scenario.fault().hitsDisk() || setting.sync().isPositive()); i++) {
      disks.add(new SlowDisk(directory.resolve("m" + i)));
    }
    List<String> flags = new ArrayList<>(scenario.fault() == Fault.SNAPSHOT ? SHORT_LOG : List.of());
    long electionMillis = setting.electionTimeout().toMillis();
    flags.addAll(List.of("--election-timeout=" + electionMillis, "--heartbeat-interval=" + electionMillis / 10));
    cluster =
        new Cluster(
            directory,
            Conditions.NONE.withMemory(setting.memoryMebibytes()),
            flags,
            number -> disks.isEmpty() ? Host.LOOPBACK : disks.get(number).host());
    proxy = setting.route() == Route.DIRECT ? null : new Proxy(setting, directory);
  }

  /// @param tools what `interop/build-etcd` has built
  void start(Program program, Path tools) {
    cluster.found(
        Collections.nCopies(MEMBERS, program),
        scenario.fault().hitsLinks() ? node -> node.peerRelay().coverConnectionsOf(node) : _ -> {});
    if (proxy != null) {
      proxy.start(cluster.nodes(), tools);
    }
    if (scenario.pressure() != null) {
      servers().forEach(ChildProcess::trackMemory);
    }
  }

  /// The processes of the twin's own program: the members, and then a `grpc-proxy`.
  private List<ChildProcess> servers() {
    Stream<Proxy> own = setting.route() == Route.GRPC_PROXY ? Stream.ofNullable(proxy) : Stream.empty();
    return Stream.<ChildProcess>concat(cluster.nodes().stream(), own).toList();
  }

  /// The most anonymous resident memory that each of the [#servers] has had. Only with [Pressure].
  List<Long> peakBytes() {
    return servers().stream().map(ChildProcess::anonymousPeakBytes).toList();
  }

  /// Where the [Route] begins.
  String routeUrl() {
    return proxy == null ? node(setting.member()).clientUrl() : proxy.url();
  }

  /// Where the applications of a library reach a member.
  String url(int member, Library library) {
    return member == setting.member() && library.speaksGrpc() ? routeUrl() : node(member).clientUrl();
  }

  /// The last step before the load. The disks are slow only from here until [#finish], which shortens a play.
  void prepare() {
    if (scenario.fault().restarts() && scenario.target() == Target.LEADER) {
      lease = IdleLease.grant(node(0));
    }
    resetDisks();
  }

  void finish() {
    disks.forEach(disk -> disk.delay(Duration.ZERO, Duration.ZERO));
  }

  private void resetDisks() {
    disks.forEach(disk -> disk.delay(setting.sync(), setting.sync()));
  }

  /// See [IdleLease]. Null unless the leader was restarted.
  @Nullable Duration leaseTime() {
    CompletableFuture<Duration> time = leaseTime;
    return time == null ? null : time.join();
  }

  void electFirstMember() {
    if (cluster.leader() != node(0)) {
      cluster.lead(node(0));
    }
  }

  Node node(int number) {
    return cluster.nodes().get(number);
  }

  /// How long the members were down, from their exit until they served.
  CompletableFuture<Duration> downtime() {
    return downtime;
  }

  /// Whether a stop has not ended its members yet. etcd goes on serving its connections for a request timeout.
  boolean isStopping() {
    return scenario.fault() == Fault.STOP && !hasExited;
  }

  /// Returns when the fault is over.
  ///
  /// @param leastDowntime keeps etcd down for as long as its twin. A slower start is then one finding, and does not
  ///     hide other findings among its consequences
  void inflict(CompletableFuture<Duration> leastDowntime) {
    Duration amount = scenario.fault().amount(scenario.severity());
    switch (scenario.fault()) {
      case SLOW_WAL -> delaySyncs(amount, setting.sync(), Fault.SLOW_PERIOD);
      case SLOW_DATABASE -> delaySyncs(setting.sync(), amount, Fault.SLOW_PERIOD);
      case HUNG_WAL -> delaySyncs(FOREVER, setting.sync(), amount);
      case HUNG_DATABASE -> delaySyncs(setting.sync(), FOREVER, amount);
      case DISTANCE -> delayLinks(amount);
      case PAUSE -> hit(Node::pause, amount, Node::resume);
      case STOP -> restart(ProcessHandle::destroy, amount, leastDowntime);
      case KILL -> restart(ProcessHandle::destroyForcibly, amount, leastDowntime);
      case CUT -> cut(amount);
      case SNAPSHOT -> {
        beginSnapshot(node(2));
        cut(amount);
        node(2).peerRelay().throttle(0);
      }
      case NONE -> {}
    }
  }

  private List<Node> targets() {
    return scenario.members().stream().map(this::node).toList();
  }

  private void hit(Consumer<Node> begin, Duration duration, Consumer<Node> end) {
    targets().forEach(begin);
    Await.pause(duration.toNanos());
    targets().forEach(end);
  }

  private void delaySyncs(Duration wal, Duration database, Duration duration) {
    scenario.members().forEach(member -> disks.get(member).delay(wal, database));
    Await.pause(duration.toNanos());
    resetDisks();
  }

  private void delayLinks(Duration rtt) {
    hit(node -> node.peerRelay().delay(rtt), Fault.SLOW_PERIOD, node -> node.peerRelay().delay(Duration.ZERO));
  }

  private void cut(Duration duration) {
    hit(node -> node.peerRelay().cut(), duration, node -> node.peerRelay().reconnect());
  }

  private void restart(Consumer<ProcessHandle> signal, Duration pause, CompletableFuture<Duration> leastDowntime) {
    targets().forEach(node -> signal.accept(node.process().toHandle()));
    Await.until("the members exit", () -> targets().stream().allMatch(Node::hasEnded));
    hasExited = true;
    long exitNanos = System.nanoTime();
    IdleLease idle = lease;
    if (idle != null) {
      leaseTime = CompletableFuture.supplyAsync(() -> idle.timeLeft(node(1)), Thread.ofPlatform().daemon()::start);
    }
    Await.pause(pause.toNanos());
    Await.pause(exitNanos + leastDowntime.join().toNanos() - System.nanoTime());
    long startNanos = System.nanoTime();
    targets().forEach(Node::start);
    targets().forEach(node -> node.awaitOutput(Node.READY));
    restart = Duration.ofNanos(System.nanoTime() - startNanos);
    downtime.complete(Duration.ofNanos(System.nanoTime() - exitNanos));
  }

  /// Lets the receiver miss 2 MB of puts, and returns while the leader sends a snapshot over a link of 1 MB/s.
  private void beginSnapshot(Node receiver) {
    long startNanos = System.nanoTime();
    long snapshots = snapshotsBegun();
    receiver.peerRelay().cut();
    PutRequest.Builder put = PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[16_000]));
    for (int i = 0; i < 128; i++) {
      KVGrpc.newFutureStub(node(0).channel()).put(put.setKey(ByteString.copyFromUtf8("filler/" + i)).build());
      Await.pause(startNanos + Duration.ofMillis(15).multipliedBy(i + 1).toNanos() - System.nanoTime());
    }
    Await.pause(Duration.ofMillis(500).toNanos());
    receiver.peerRelay().throttle(1_000_000);
    receiver.peerRelay().dropConnections();
    receiver.peerRelay().reconnect();
    Await.slowly("the leader sends a snapshot", () -> snapshotsBegun() > snapshots);
    Await.pause(startNanos + SNAPSHOT_PREPARATION.toNanos() - System.nanoTime());
  }

  private long snapshotsBegun() {
    return cluster.nodes().stream().mapToLong(node -> node.logged(SNAPSHOT_BEGINS)).sum();
  }

  Map<Activity, Observation> observations() {
    Map<Activity, Observation> observations = new LinkedHashMap<>();
    for (int i = 0; i < servers().size(); i++) {
      ChildProcess server = servers().get(i);
      Duration outage = scenario.members().contains(i) ? restart : Duration.ZERO;
      String late = outage.compareTo(RESTART_LIMIT) > 0 ? "its restart took " + outage.toSeconds() + " s" : null;
      String loss = server.hasEnded() ? "exit status " + server.process().exitValue() : late;
      observations.put(new Activity(null, i, Activity.Kind.PROCESS), new Observation(loss, 0, 0, outage, Map.of()));
    }
    return observations;
  }

  @Override
  public void close() {
    try (cluster) {
      if (proxy != null) {
        proxy.close();
      }
    }
  }
}

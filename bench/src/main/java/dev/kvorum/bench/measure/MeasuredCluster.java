package dev.kvorum.bench.measure;

import com.google.protobuf.MessageLite;
import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.api.etcdserverpb.DefragmentRequest;
import dev.kvorum.api.etcdserverpb.SnapshotRequest;
import dev.kvorum.bench.grpc.Endpoint;
import dev.kvorum.bench.grpc.GrpcStream;
import dev.kvorum.bench.grpc.LoadLoop;
import dev.kvorum.bench.grpc.SingleCall;
import dev.kvorum.bench.load.Template;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Commands;
import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.rig.RigException;
import dev.kvorum.rig.SlowDisk;
import dev.kvorum.rig.TlsFiles;
import dev.kvorum.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;

/// A cluster of the rig whose starts and stops are timed, and whose members get only the requests that a benchmark asks
/// for. [#close] deletes its directory and its cgroups, also when the benchmark is interrupted.
public final class MeasuredCluster extends Cluster {
  /// For one piece of work on a large store, such as the load or a defragmentation.
  public static final Duration WORK_LIMIT = Duration.ofHours(4);

  private static final Duration STOP_LIMIT = Duration.ofSeconds(120);
  private static final double IDLE_CORES_MAX = 0.25;
  private static final Duration IDLE_LIMIT = Duration.ofMinutes(2);

  private final Sides.Side side;
  private final Path directory;
  private final List<Runnable> groupRemovals = new ArrayList<>();

  /// Long enough for a first start that compiles.
  private Duration readyLimit = Duration.ofMinutes(5);

  MeasuredCluster(Sides.Side side, Path directory, Conditions conditions, int members) {
    super(directory, conditions, "--quota-backend-bytes=" + (16L << 30));
    this.side = side;
    this.directory = directory;
    define(Collections.nCopies(members, new Program(side.label(), side.binary())), _ -> {});
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
  }

  public Sides.Side side() {
    return side;
  }

  public Path directory() {
    return directory;
  }

  /// For all members, from their next start on. The same holds for the limits and the TLS below.
  public void addFlags(String... flags) {
    nodes().forEach(node -> node.addFlags(flags));
  }

  /// A quota that is never reached, and hours to become healthy.
  public void allowLargeStore() {
    readyLimit = WORK_LIMIT;
    addFlags("--quota-backend-bytes=" + (1L << 40));
  }

  /// Clients and peers must use TLS and present a certificate.
  ///
  /// @param identity for the clients in this process
  public void useMutualTls(TlsFiles files, KeyManager... identity) {
    for (Node node : nodes()) {
      node.useClientTls(identity).usePeerTls();
      node.addFlags(files.mutualFlags("--"));
      node.addFlags(files.mutualFlags("--peer-"));
    }
    addFlags("--initial-cluster=" + initialCluster());
  }

  public void limitMemory(long bytes) {
    for (Node node : nodes()) {
      Ceiling ceiling = Ceiling.of(bytes, groupName(node));
      enter(node, ceiling.commandPrefix(), ceiling::close);
      ceiling.environment().forEach(node::setVariable);
      System.out.println("    " + ceiling.description());
    }
  }

  /// A CPU quota, as a container has. Not together with [#limitMemory], because version 2 of cgroups keeps a process in
  /// only one group.
  public void limitCpu(double cpus) throws IOException {
    for (Node node : nodes()) {
      ControlGroup group =
          ControlGroup.create("cpu", groupName(node), ControlGroup.cpuQuota(cpus, ControlGroup.IS_VERSION_2));
      enter(node, group.commandPrefix(), group::close);
    }
  }

  /// Gives each member a disk whose syncs can be delayed. The disks begin without a delay.
  public List<SlowDisk> useSlowDisks() {
    List<SlowDisk> disks = new ArrayList<>();
    for (Node node : nodes()) {
      disks.add(new SlowDisk(directory.resolve(node.name())));
      enter(node, disks.getLast().host().entry(), () -> {});
    }
    return disks;
  }

  private String groupName(Node node) {
    return side.label() + "-" + node.clientPort().port();
  }

  private void enter(Node node, List<String> prefix, Runnable removal) {
    groupRemovals.add(removal);
    List<String> command = Stream.concat(prefix.stream(), node.program().command().stream()).toList();
    node.exchange(new Program(side.label(), command));
  }

  /// @return the seconds until all members were healthy
  public double start() {
    long begun = System.nanoTime();
    nodes().forEach(Node::start);
    nodes().forEach(this::awaitHealthy);
    double seconds = (System.nanoTime() - begun) / 1e9;
    findLeader();
    return seconds;
  }

  /// Starts the only member, and makes no request.
  ///
  /// @return the seconds until its log said that it serves
  public double startUnasked() {
    long begun = System.nanoTime();
    leader().start();
    await(leader(), () -> leader().output().contains(Node.READY));
    return (System.nanoTime() - begun) / 1e9;
  }

  public void awaitHealthy(Node node) {
    await(node, () -> node.get("/health").body().contains("\"health\":\"true\""));
  }

  private void await(Node node, BooleanSupplier isReady) {
    Supplier<String> what = () -> node + " is ready:\n" + node.logTail();
    if (node.clientTls() == null) {
      Await.until(what, readyLimit, () -> node.hasEnded() || isReady.getAsBoolean());
    } else { // each TLS handshake slows down the start
      Await.slowly(what, readyLimit, () -> node.hasEnded() || isReady.getAsBoolean());
    }
    node.requireNotEnded();
  }

  /// Stops one member after another.
  ///
  /// @return the seconds that this took
  public double stop() {
    return up().stream().mapToDouble(MeasuredCluster::stop).sum();
  }

  /// Sends SIGTERM, and SIGKILL if that does not end the member.
  public static double stop(Node node) {
    long begun = System.nanoTime();
    List<ProcessHandle> descendants = node.process().descendants().toList();
    try {
      node.stop(STOP_LIMIT);
    } catch (RigException e) {
      System.err.println("after SIGTERM: " + e.getMessage());
      node.kill();
    }
    descendants.forEach(ProcessHandle::destroyForcibly);
    return (System.nanoTime() - begun) / 1e9;
  }

  /// Asks the members, and makes the leader the first node. Call this when there may have been an election.
  public void findLeader() {
    Node leader = nodes().size() == 1 ? leader() : super.leader();
    Collections.swap(nodes(), 0, nodes().indexOf(leader));
  }

  /// The result of the last [#findLeader]. This sends no request, which would count in the measurement.
  @Override
  public Node leader() {
    return nodes().getFirst();
  }

  @Override
  public Node follower() {
    return nodes().getLast();
  }

  /// The leader's.
  public Endpoint endpoint() {
    return Endpoint.of(leader());
  }

  /// The revision that the leader has applied.
  public long revision() {
    return leader().requireStatus().getHeader().getRevision();
  }

  public long term() {
    return leader().requireStatus().getRaftTerm();
  }

  /// Returns when the leader has finished.
  public void compact(long revision) throws IOException {
    call(Template.COMPACT, CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }

  public void defragment() throws IOException {
    call("/etcdserverpb.Maintenance/Defragment", DefragmentRequest.getDefaultInstance());
  }

  /// Reads the leader's snapshot to its end, and returns its bytes.
  public long saveSnapshot() throws IOException {
    SingleCall call = new SingleCall(false);
    byte[] request = GrpcStream.framed(SnapshotRequest.getDefaultInstance().toByteArray());
    try (LoadLoop loop = new LoadLoop(endpoint())) {
      loop.await(loop.connect(), call, "/etcdserverpb.Maintenance/Snapshot", request, WORK_LIMIT.toNanos());
    }
    return call.bytes();
  }

  /// One call to the leader, on a new connection.
  public byte[] call(String path, MessageLite request) throws IOException {
    try (LoadLoop loop = new LoadLoop(endpoint())) {
      return loop.call(loop.connect(), path, request.toByteArray(), WORK_LIMIT.toNanos());
    }
  }

  public boolean isAlive() {
    return nodes().stream().allMatch(Node::isUp);
  }

  /// Of all members together.
  public double cpuSeconds() {
    return nodes().stream().mapToDouble(Node::cpuSeconds).sum();
  }

  /// The highest value among the members.
  public long largest(ToLongFunction<Node> figure) {
    return nodes().stream().mapToLong(figure).max().orElseThrow();
  }

  /// The size of the leader's database file.
  public double fileMegabytes() throws IOException {
    return Files.size(leader().data().resolve("member/snap/db")) / 1e6;
  }

  public long freeDiskBytes() throws IOException {
    return Files.getFileStore(directory).getUsableSpace();
  }

  /// Waits until the members have taken little processor time for the length of `window`.
  public void awaitIdle(Duration window) throws InterruptedException {
    for (long left = IDLE_LIMIT.dividedBy(window); left > 0; left--) {
      double before = cpuSeconds();
      Thread.sleep(window);
      if ((cpuSeconds() - before) * 1000 / window.toMillis() <= IDLE_CORES_MAX) {
        return;
      }
    }
    System.out.printf("  %-5s is still busy, which can distort the next figures%n", side.label());
  }

  public String logTail() {
    return nodes().stream().map(Node::logTail).collect(Collectors.joining("\n\n"));
  }

  @Override
  public synchronized void close() {
    up().forEach(node -> node.process().descendants().forEach(ProcessHandle::destroyForcibly));
    super.close();
    groupRemovals.forEach(Runnable::run);
    if (Files.exists(directory)) {
      Commands.delete(directory);
    }
  }
}

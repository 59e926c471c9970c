package dev.kvorum.bench.kubernetes;

import dev.kvorum.bench.grpc.Endpoint;
import dev.kvorum.bench.measure.Command;
import dev.kvorum.bench.measure.Figures;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.bench.measure.Rounds;
import dev.kvorum.bench.measure.Sides;
import dev.kvorum.rig.Node;
import dev.kvorum.testing.Arguments;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/// `bench/run kubernetes-large`: many pods under a [KubeLoad], in members that have much less memory than data. One
/// follower is away until the cluster has compacted and the leader has defragmented. The run fails unless every member
/// has exactly the acknowledged writes in the end, and has stayed within its memory.
public final class KubeLarge {
  /// Of the disk space, to the size of the values: three files of 1.2 times that size. The defragmented copy
  /// replaces the leader's file before the follower gets its own.
  private static final double DISK_FACTOR = 3.6;

  private static final Duration WARM_UP = Duration.ofSeconds(10);
  private static final Duration IDLE = Duration.ofSeconds(5);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(30);

  /// One key in so many is put twice, so that the compaction has revisions to delete all over the file.
  private static final int KEYS_PER_OVERWRITE = 10;

  /// The command line, checked.
  ///
  /// @param valueBytes of all objects together
  /// @param nodes whose traffic runs
  record Options(long valueBytes, int nodes, int memoryMegabytes, Sides sides) {
    static Options parse(Path root, Arguments arguments) {
      Options options =
          new Options(
              arguments.number("--megabytes", 20_000, 1, 1_000_000) * 1_000_000L,
              arguments.number("--nodes", 500, Kubernetes.NODES_MIN, Kubernetes.NODES_MAX),
              arguments.number("--memory", 4_096, 128, 1 << 20),
              Sides.parse(root, arguments));
      if (options.addedBytes() < 0) {
        throw new IllegalArgumentException("the objects of " + options.nodes() + " nodes need more --megabytes");
      }
      return options;
    }

    /// Of the pods beyond those of the nodes.
    long addedBytes() {
      return valueBytes - nodes * KubeStore.bytesPerNode();
    }
  }

  private final Options options;
  private final MeasuredCluster cluster;
  private final Figures figures;
  private final KubeStore store = new KubeStore();
  private final KubeResults results = new KubeResults();
  private final List<String> objections = new ArrayList<>();

  private KubeLarge(Options options, MeasuredCluster cluster, Figures figures) {
    this.options = options;
    this.cluster = cluster;
    this.figures = figures;
  }

  public static Command parse(Path root, Arguments arguments) {
    Options options = Options.parse(root, arguments);
    Rounds.OnCluster round = (cluster, figures) -> new KubeLarge(options, cluster, figures).measure();
    return () -> Rounds.onNewClusters(options.sides(), Kubernetes.MEMBERS, 1, round);
  }

  private void measure() throws IOException, InterruptedException {
    long freeBytes = cluster.freeDiskBytes();
    double neededBytes = DISK_FACTOR * options.valueBytes();
    if (neededBytes > freeBytes) {
      throw new IOException(
          "the run needs %.0f GB of disk space, and %.0f GB are free, which is enough for --megabytes %d"
              .formatted(neededBytes / 1e9, freeBytes / 1e9, (long) (freeBytes / DISK_FACTOR / 1e6)));
    }
    Kubernetes.configure(cluster);
    cluster.limitMemory((long) options.memoryMegabytes() << 20);
    cluster.start();
    MeasuredCluster.stop(cluster.follower());
    cluster.nodes().forEach(Node::trackMemory);
    long firstTerm = cluster.term();
    long begun = System.nanoTime();
    store.fill(cluster.endpoint(), options.nodes());
    store.addPods(cluster.endpoint(), options.addedBytes(), KEYS_PER_OVERWRITE);
    figures.add("the load", "s", (System.nanoTime() - begun) / 1e9);
    maintainUnderTraffic();
    figures.add("elections", "count", (double) (cluster.term() - firstTerm));
    requireNone("failures of requests and watches", results.failures());
    compareMembers();
    long peakBytes = cluster.largest(Node::anonymousPeakBytes);
    figures.add("highest memory without mapped files", "MB", peakBytes / 1e6);
    if (peakBytes > (long) options.memoryMegabytes() << 20) {
      objections.add("a member exceeded the memory limit");
    }
    if (!objections.isEmpty()) {
      throw new IOException((String.join("; ", objections) + ". " + results.firstFailure()).strip());
    }
  }

  private void maintainUnderTraffic() throws IOException, InterruptedException {
    List<Endpoint> members = cluster.up().stream().map(Endpoint::of).toList();
    try (KubeLoad load = new KubeLoad(members, cluster.revision(), options.nodes(), store, results)) {
      load.traffic().listInCycles(System.nanoTime(), Kubernetes.COMPACTION_INTERVAL.toNanos());
      load.start();
      Thread.sleep(WARM_UP);
      long revision = cluster.revision(); // the watches have passed it before the compaction
      Node leader = cluster.leader();
      double idle = figures.during(load, leader, "nothing", 0, ANSWER_LIMIT, () -> Thread.sleep(IDLE));
      figures.add("the leader's file", "MB", cluster.fileMegabytes());
      figures.during(load, leader, "a compaction", idle, ANSWER_LIMIT, () -> cluster.compact(revision));
      figures.during(load, leader, "a defragmentation", idle, ANSWER_LIMIT, cluster::defragment);
      figures.during(load, leader, "a follower's return", idle, ANSWER_LIMIT, this::bringBack);
    }
  }

  private void bringBack() {
    cluster.follower().start();
    cluster.awaitHealthy(cluster.follower());
  }

  private void compareMembers() throws IOException, InterruptedException {
    long begun = System.nanoTime();
    long differences = 0;
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      Function<Node, Future<Long>> read =
          member -> threads.submit(() -> KubeComparison.differences(store, Endpoint.of(member)));
      for (Future<Long> found : cluster.nodes().stream().map(read).toList()) {
        differences += found.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("failed to read a member: " + e.getCause(), e);
    }
    requireNone("keys that are lost or wrong", differences);
    cluster.requireEqualHashes(cluster.revision(), MeasuredCluster.WORK_LIMIT);
    figures.add("the comparison", "s", (System.nanoTime() - begun) / 1e9);
  }

  private void requireNone(String what, long count) {
    figures.add(what, "count", (double) count);
    if (count > 0) {
      objections.add(what + ": " + count);
    }
  }
}

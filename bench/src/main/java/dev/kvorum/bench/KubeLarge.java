package dev.kvorum.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// `bench/run kubernetes-large`: a [LimitedCluster] with many pods under a [KubeLoad]. It fails unless every member
/// has exactly the acknowledged writes in the end, and has stayed within its memory.
final class KubeLarge {
  static final String COMMAND = "kubernetes-large";

  /// Of the disk space, to the size of the values: three files of 1.2 times that size. The defragmented copy
  /// replaces the leader's file before the follower gets its own.
  private static final double DISK_FACTOR = 3.6;

  private static final Duration WARM_UP = Duration.ofSeconds(10);
  private static final Duration IDLE = Duration.ofSeconds(5);

  /// The command line, checked.
  ///
  /// @param valueBytes of all objects together
  /// @param nodes whose traffic runs
  record Options(long valueBytes, int nodes, int memoryMegabytes, Sides sides) {
    static Options parse(Path root, String[] args) {
      Arguments arguments = new Arguments(args);
      Options options =
          new Options(
              arguments.number("--megabytes", 20_000, 1, 1_000_000) * 1_000_000L,
              arguments.number("--nodes", 500, Kubernetes.NODES_MIN, Kubernetes.NODES_MAX),
              arguments.number("--memory", 4_096, 128, 1 << 20),
              Sides.parse(root, arguments));
      arguments.mustBeUsedUp();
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
  private final Cluster cluster;
  private final Figures figures;
  private final KubeStore store = new KubeStore();
  private final KubeResults results = new KubeResults();
  private final List<String> objections = new ArrayList<>();

  private KubeLarge(Options options, Cluster cluster, Figures figures) {
    this.options = options;
    this.cluster = cluster;
    this.figures = figures;
  }

  /// Returns the exit status.
  static int run(Options options) throws InterruptedException {
    ClusterRounds.Round round = (cluster, figures) -> new KubeLarge(options, cluster, figures).measure();
    return new ClusterRounds(options.sides(), Kubernetes.MEMBERS, round).run(1);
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
    try (LimitedCluster limited = new LimitedCluster(cluster, options.memoryMegabytes(), figures)) {
      long begun = System.nanoTime();
      store.resize(cluster.endpoint(), options.nodes());
      store.addPods(cluster.endpoint(), options.addedBytes(), LimitedCluster.KEYS_PER_OVERWRITE);
      figures.add("the load", "s", (System.nanoTime() - begun) / 1e9);
      maintainUnderTraffic(limited);
      figures.add("elections", "count", (double) limited.elections());
      requireNone("failures of requests and watches", results.failures());
      compareMembers(limited.leader().revision());
      long peakBytes = limited.anonymousPeakBytes();
      figures.add("highest memory without mapped files", "MB", peakBytes / 1e6);
      if (peakBytes > (long) options.memoryMegabytes() << 20) {
        objections.add("a member exceeded the memory limit");
      }
    }
    if (!objections.isEmpty()) {
      throw new IOException((String.join("; ", objections) + ". " + results.firstFailure()).strip());
    }
  }

  private void maintainUnderTraffic(LimitedCluster limited) throws IOException, InterruptedException {
    List<Endpoint> members = limited.running().stream().map(ServerProcess::endpoint).toList();
    try (KubeLoad load = new KubeLoad(members, limited.leader().revision(), options.nodes(), store, results)) {
      load.traffic().listInCycles(System.nanoTime(), Kubernetes.COMPACTION_INTERVAL.toNanos());
      load.start();
      Thread.sleep(WARM_UP);
      long revision = limited.leader().revision(); // the watches have passed it before the compaction
      double idle = load.during(figures, cluster, "nothing", 0, () -> Thread.sleep(IDLE));
      limited.maintain(revision, load, idle);
    }
  }

  private record Content(long differences, int hash) {}

  private void compareMembers(long revision) throws IOException, InterruptedException {
    long begun = System.nanoTime();
    long differences = 0;
    Set<Integer> hashes = new HashSet<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<Content>> contents =
          cluster.members().stream().map(member -> threads.submit(() -> read(member, revision))).toList();
      for (Future<Content> content : contents) {
        differences += content.get().differences();
        hashes.add(content.get().hash());
      }
    } catch (ExecutionException e) {
      throw new IOException("failed to read a member: " + e.getCause(), e);
    }
    figures.add("the comparison", "s", (System.nanoTime() - begun) / 1e9);
    requireNone("keys that are lost or wrong", differences);
    requireNone("hashes that differ", hashes.size() - 1);
  }

  private Content read(ServerProcess member, long revision) throws IOException {
    return new Content(KubeComparison.differences(store, member), new Maintenance(member).hash(revision));
  }

  private void requireNone(String what, long count) {
    figures.add(what, "count", (double) count);
    if (count > 0) {
      objections.add(what + ": " + count);
    }
  }
}

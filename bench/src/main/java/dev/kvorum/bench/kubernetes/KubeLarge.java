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

/// `bench/run kubernetes-large`: many pods under a [KubeLoad], in members that have much less memory than data. The
/// leader compacts, sends a snapshot and defragments, while one of several members is away. Then come the [KubeKills].
/// The run fails unless every member has exactly the acknowledged writes in the end, and has stayed within its memory.
public final class KubeLarge {
  /// Pods have a fifth of their recorded sizes, so that ten million fill 32 GB.
  private static final int POD_DIVISOR = 5;

  private static final int FILE_BYTES_PER_POD = 3_200;

  /// What a member's file may exceed the size by: the history, and the pages that a snapshot holds meanwhile.
  private static final double FILE_FACTOR = 1.15;

  private static final String FAILURES = "failures of requests and watches";
  private static final Duration IDLE = Duration.ofSeconds(10);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(30);

  /// The command line, checked.
  ///
  /// @param fileBytes roughly, of a database without history
  /// @param nodes whose traffic runs
  /// @param history the time of traffic that the compaction removes
  record Options(long fileBytes, int members, int nodes, Duration history, int memoryMegabytes, Sides sides) {
    static Options parse(Path root, Arguments arguments) {
      Options options =
          new Options(
              arguments.number("--megabytes", 32_000, 1, 1_000_000) * 1_000_000L,
              arguments.number("--members", 1, 1, 5),
              arguments.number("--nodes", 3_500, Kubernetes.NODES_MIN, Kubernetes.NODES_MAX),
              Duration.ofSeconds(arguments.number("--seconds", 300, 1, 86_400)),
              arguments.number("--memory", 4_096, 128, 1 << 20),
              Sides.parse(root, arguments));
      if (options.pods() < options.nodes() * KubeResource.PODS.perNode()) {
        throw new IllegalArgumentException("the objects of " + options.nodes() + " nodes need more --megabytes");
      }
      return options;
    }

    int pods() {
      return (int) (fileBytes / FILE_BYTES_PER_POD);
    }
  }

  private final Options options;
  private final MeasuredCluster cluster;
  private final Figures figures;
  private final KubeStore store = new KubeStore(POD_DIVISOR);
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
    return () -> Rounds.onNewClusters(options.sides(), options.members(), 1, round);
  }

  private void measure() throws IOException, InterruptedException {
    long freeBytes = cluster.freeDiskBytes();
    double diskFactor = FILE_FACTOR * (options.members() + 1); // with the copy of a defragmentation
    double neededBytes = diskFactor * options.fileBytes();
    if (neededBytes > freeBytes) {
      throw new IOException(
          "the run needs %.0f GB of disk space, and %.0f GB are free, which is enough for --megabytes %d"
              .formatted(neededBytes / 1e9, freeBytes / 1e9, (long) (freeBytes / diskFactor / 1e6)));
    }
    Kubernetes.configure(cluster);
    cluster.limitMemory((long) options.memoryMegabytes() << 20);
    cluster.start();
    if (hasAbsentFollower()) {
      MeasuredCluster.stop(cluster.follower());
    }
    cluster.nodes().forEach(Node::trackMemory);
    long firstTerm = cluster.term();
    load();
    maintainUnderTraffic();
    requireNone("elections", cluster.term() - firstTerm);
    if (cluster.side().isOurs()) {
      requireNone(FAILURES, results.failures());
    } else {
      figures.add(FAILURES, "count", (double) results.failures()); // etcd serves nothing during a defragmentation
    }
    new KubeKills(cluster, store, options.nodes(), figures).run();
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

  private boolean hasAbsentFollower() {
    return options.members() >= 3;
  }

  private void load() throws IOException {
    long begun = System.nanoTime();
    store.fill(cluster.endpoint(), options.nodes());
    store.growPodsTo(cluster.endpoint(), options.pods());
    long loaded = System.nanoTime();
    figures.add("the load", "s", (loaded - begun) / 1e9);
    cluster.compact(cluster.revision());
    figures.add("the compaction of the load", "s", (System.nanoTime() - loaded) / 1e9);
  }

  private void maintainUnderTraffic() throws IOException, InterruptedException {
    List<Endpoint> members = cluster.up().stream().map(Endpoint::of).toList();
    try (KubeLoad load = new KubeLoad(members, cluster.revision(), options.nodes(), store, results)) {
      load.traffic().listInCycles(System.nanoTime(), Kubernetes.COMPACTION_INTERVAL.toNanos());
      load.start();
      Thread.sleep(options.history());
      long revision = cluster.revision(); // the watches have passed it before the compaction
      Node leader = cluster.leader();
      double idle = figures.during(load, leader, "nothing", 0, ANSWER_LIMIT, () -> Thread.sleep(IDLE));
      figures.add("the leader's file", "MB", cluster.fileMegabytes());
      figures.during(load, leader, "a compaction", idle, ANSWER_LIMIT, () -> cluster.compact(revision));
      figures.during(load, leader, "a snapshot", idle, ANSWER_LIMIT, cluster::saveSnapshot);
      figures.during(load, leader, "a defragmentation", idle, ANSWER_LIMIT, cluster::defragment);
      if (hasAbsentFollower()) {
        figures.during(load, leader, "a follower's return", idle, ANSWER_LIMIT, this::bringBack);
      }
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

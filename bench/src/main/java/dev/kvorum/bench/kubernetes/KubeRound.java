package dev.kvorum.bench.kubernetes;

import dev.kvorum.bench.grpc.Endpoint;
import dev.kvorum.bench.load.Tally;
import dev.kvorum.bench.measure.Figures;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.rig.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// One cluster under the traffic of Kubernetes.
final class KubeRound {
  /// Of the disk space of a member, to the size of its values.
  private static final double DISK_FACTOR = 2;

  private final Kubernetes options;
  private final MeasuredCluster cluster;
  private final Figures figures;
  private final KubeStore store = new KubeStore(1);

  /// @param residentBytes of the largest member, at the end
  /// @param anonymousBytes the same without mapped files
  private record Trial(
      KubeResults results, KubeResults.Period period, Usage usage, long residentBytes, long anonymousBytes) {}

  KubeRound(Kubernetes options, MeasuredCluster cluster, Figures figures) {
    this.options = options;
    this.cluster = cluster;
    this.figures = figures;
  }

  void run() throws IOException, InterruptedException {
    Kubernetes.configure(cluster);
    cluster.start();
    Trial trial = play(prepare());
    add(trial);
    if (trial.results().failures() > 0) {
      throw new IOException(trial.results().firstFailure());
    }
  }

  /// Gives the database the objects of all nodes, and no history. Returns its revision.
  private long prepare() throws IOException {
    int nodes = options.nodes();
    long freeBytes = cluster.freeDiskBytes();
    double neededBytes = DISK_FACTOR * cluster.nodes().size() * nodes * KubeStore.bytesPerNode();
    if (neededBytes > freeBytes) {
      throw new IOException(
          "%,d nodes need %.1f GB of disk space, and %.1f GB are free"
              .formatted(nodes, neededBytes / 1e9, freeBytes / 1e9));
    }
    cluster.findLeader();
    store.fill(cluster.endpoint(), nodes);
    long revision = cluster.revision();
    cluster.compact(revision);
    return revision;
  }

  private Trial play(long revision) throws IOException, InterruptedException {
    KubeResults results = new KubeResults();
    List<Endpoint> members = cluster.nodes().stream().map(Endpoint::of).toList();
    try (KubeLoad load = new KubeLoad(members, revision, options.nodes(), store, results)) {
      long firstCycleNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(options.warmupSeconds());
      long cycleNanos = Math.min(TimeUnit.SECONDS.toNanos(options.seconds()), Kubernetes.COMPACTION_INTERVAL.toNanos());
      load.traffic().compactInCycles(firstCycleNanos, cycleNanos);
      load.traffic().listInCycles(firstCycleNanos, cycleNanos);
      load.start();
      Thread.sleep(Duration.ofSeconds(options.warmupSeconds()));
      Usage before = Usage.of(cluster);
      KubeResults.Period period = results.beginPeriod();
      Thread.sleep(Duration.ofSeconds(options.seconds()));
      results.beginPeriod();
      Usage usage = Usage.of(cluster).perSecondSince(before);
      long resident = cluster.largest(Node::residentBytes);
      return new Trial(results, period, usage, resident, cluster.largest(Node::anonymousBytes));
    }
  }

  private void add(Trial trial) {
    KubeResults.Period period = trial.period();
    figures.add("writes: rate", "per second", period.writes().answered() / (double) options.seconds());
    addLatency("writes", period.writes());
    addLatency("watch delivery", period.deliveries());
    addLatency("gets", period.gets());
    figures.add("failures", "count", (double) trial.results().failures());
    figures.add("CPU: all members", "cores", trial.usage().memberCpuSeconds());
    figures.add("CPU: the generator", "cores", trial.usage().ownCpuSeconds());
    figures.add("largest member: resident", "MB", trial.residentBytes() / 1e6);
    figures.add("largest member: without mapped files", "MB", trial.anonymousBytes() / 1e6);
    figures.add("written: write_bytes", "MB/s", trial.usage().chargedBytes() / 1e6);
    figures.add("written: the device", "MB/s", trial.usage().deviceBytes() / 1e6);
  }

  private void addLatency(String name, Tally tally) {
    figures.add(name + ": p50", "ms", tally.millisAt(50));
    figures.add(name + ": p99", "ms", tally.millisAt(99));
  }
}

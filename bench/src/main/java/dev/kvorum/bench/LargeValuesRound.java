package dev.kvorum.bench;

import java.io.IOException;

/// One round of `large-values`: members with much less memory than data are filled, compacted and defragmented, and a
/// follower that was stopped meanwhile returns. Small puts leave at a steady rate throughout. Our side fails if there
/// is an election, or if the puts are refused or slow during one of the parts.
final class LargeValuesRound {
  private static final double P99_MILLIS_MAX = 100;
  private static final int PUT_KEYS = 10_000;
  private static final int PUT_VALUE_BYTES = 256;
  private static final int WARM_UP_MILLIS = 10_000;
  private static final int IDLE_MILLIS = 5_000;

  private final Large.Options options;
  private final Cluster cluster;
  private final Figures figures;

  LargeValuesRound(Large.Options options, Cluster cluster, Figures figures) {
    this.options = options;
    this.cluster = cluster;
    this.figures = figures;
  }

  void run() throws IOException, InterruptedException {
    try (LimitedCluster limited = new LimitedCluster(cluster, options.memoryMegabytes(), figures)) {
      measure(limited);
    }
  }

  private void measure(LimitedCluster limited) throws IOException, InterruptedException {
    LargeStore store = new LargeStore(options, cluster.leader());
    double slowest;
    long failed;
    Template put = Template.put(PUT_VALUE_BYTES);
    try (SteadyPuts puts =
        new SteadyPuts(cluster.port(), 10, options.rate(), put, random -> random.nextInt(PUT_KEYS))) {
      Thread.sleep(WARM_UP_MILLIS);
      double idle = puts.during(figures, cluster, "nothing", 0, () -> Thread.sleep(IDLE_MILLIS));
      slowest = puts.during(figures, cluster, "the load", idle, () -> load(store));
      slowest = Math.max(slowest, limited.maintain(limited.leader().revision(), puts, idle));
      failed = figures.failedPuts();
    }
    long elections = limited.elections();
    figures.add("elections", "count", (double) elections);
    if (cluster.label().equals("ours") && (elections > 0 || failed > 0 || slowest >= P99_MILLIS_MAX)) {
      throw new IOException(
          "the term rose by %d, %d puts failed, and the highest p99 was %.0f ms".formatted(elections, failed, slowest));
    }
  }

  private void load(LargeStore store) throws IOException {
    store.load();
    store.put(options.keys() / LimitedCluster.KEYS_PER_OVERWRITE, LimitedCluster.KEYS_PER_OVERWRITE);
  }
}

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

  /// One key in so many is put twice, so that the compaction has revisions to delete all over the file.
  private static final int KEYS_PER_OVERWRITE = 10;

  private final Large.Options options;
  private final Cluster cluster;
  private final Figures figures;

  LargeValuesRound(Large.Options options, Cluster cluster, Figures figures) {
    this.options = options;
    this.cluster = cluster;
    this.figures = figures;
  }

  void run() throws IOException, InterruptedException {
    for (ServerProcess member : cluster.members()) {
      Ceiling ceiling = Ceiling.of((long) options.memoryMegabytes() << 20, cluster.label() + "-" + member.port());
      member.limitMemory(ceiling);
      member.allowLargeStore();
      System.out.println("    " + ceiling.description());
    }
    cluster.start();
    boolean hasSpare = options.members() >= 3;
    if (hasSpare) {
      cluster.follower().stop();
    }
    LargeStore store = new LargeStore(options, cluster.leader());
    Maintenance leader = new Maintenance(cluster.leader());
    long firstTerm = leader.term();
    double slowest;
    long failed;
    Template put = Template.put(PUT_VALUE_BYTES);
    try (SteadyPuts puts =
        new SteadyPuts(cluster.port(), 10, options.rate(), put, random -> random.nextInt(PUT_KEYS))) {
      Thread.sleep(WARM_UP_MILLIS);
      double idle = puts.during(figures, cluster, "nothing", 0, () -> Thread.sleep(IDLE_MILLIS));
      slowest = puts.during(figures, cluster, "the load", idle, () -> load(store));
      figures.add("the leader's file", "MB", cluster.leader().dbBytes() / 1e6);
      slowest = Math.max(slowest, puts.during(figures, cluster, "a compaction", idle, leader::compact));
      slowest = Math.max(slowest, puts.during(figures, cluster, "a defragmentation", idle, leader::defragment));
      if (hasSpare) {
        SteadyPuts.Work start = cluster.follower()::start;
        slowest = Math.max(slowest, puts.during(figures, cluster, "a follower's return", idle, start));
      }
      failed = figures.failedPuts();
    }
    long elections = leader.term() - firstTerm;
    figures.add("elections", "count", (double) elections);
    if (cluster.label().equals("ours") && (elections > 0 || failed > 0 || slowest >= P99_MILLIS_MAX)) {
      throw new IOException(
          "the term rose by %d, %d puts failed, and the highest p99 was %.0f ms".formatted(elections, failed, slowest));
    }
  }

  private void load(LargeStore store) throws IOException {
    store.load();
    store.put(options.keys() / KEYS_PER_OVERWRITE, KEYS_PER_OVERWRITE);
  }
}

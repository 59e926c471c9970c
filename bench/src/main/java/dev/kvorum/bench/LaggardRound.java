package dev.kvorum.bench;

import dev.kvorum.rig.AnonymousPeak;
import java.io.IOException;

/// One cluster's follower is stopped, all keys are written, and the follower is started again. Puts leave at a steady
/// rate meanwhile, and a while before, when nothing else happens.
///
/// A member is healthy once it has applied what was committed when it was asked: then it has caught up.
final class LaggardRound {
  private static final int CONNS = 10;
  private static final int PUT_KEYS = 10_000;
  private static final int PUT_VALUE_BYTES = 256;
  private static final int FILL_SECONDS_MAX = 900;

  /// Within half a minute of the filling members remove gigabytes of log: until that is over, no cluster is idle.
  private static final long SETTLE_MILLIS = 45_000;

  private final Laggard.Options options;
  private final Cluster cluster;
  private final Figures figures;

  LaggardRound(Laggard.Options options, Cluster cluster, Figures figures) {
    this.options = options;
    this.cluster = cluster;
    this.figures = figures;
  }

  void run() throws IOException, InterruptedException {
    cluster.start();
    ServerProcess follower = cluster.follower();
    follower.stop();
    fill();
    figures.add("the leader's file", "MB", cluster.leader().dbBytes() / 1e6);
    Template put = Template.put(Keys.REGISTRY, PUT_VALUE_BYTES);
    try (SteadyPuts puts =
        new SteadyPuts(cluster.port(), CONNS, options.rate(), put, random -> random.nextInt(PUT_KEYS))) {
      Thread.sleep(SETTLE_MILLIS);
      double idle = puts.during(figures, cluster, "nothing", 0, () -> Thread.sleep(options.seconds() * 1_000L));
      puts.during(figures, cluster, "a follower's return", idle, () -> bringBack(follower));
      figures.add("the follower's file", "MB", follower.dbBytes() / 1e6);
      figures.add("the follower's memory, at its highest", "MB", follower.peakResidentBytes() / 1e6);
      figures.add("the leader's memory, at its highest", "MB", cluster.leader().peakResidentBytes() / 1e6);
    }
  }

  private void bringBack(ServerProcess follower) throws IOException, InterruptedException {
    follower.launch();
    try (AnonymousPeak peak = new AnonymousPeak(follower.pid())) {
      follower.awaitHealthy();
      figures.add("the follower's memory without mapped files, at its highest", "MB", peak.bytes() / 1e6);
    }
  }

  private void fill() throws IOException {
    Template put = Template.put(options.valueBytes());
    Batch.run(
        cluster.endpoint(),
        10,
        2,
        options.keys(),
        FILL_SECONDS_MAX,
        index -> {
          put.setKey(index);
          return put;
        });
  }
}

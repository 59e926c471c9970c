package dev.kvorum.bench.recovery;

import dev.kvorum.api.etcdserverpb.StatusResponse;
import dev.kvorum.bench.load.SteadyPuts;
import dev.kvorum.bench.load.Tally;
import dev.kvorum.bench.measure.Figures;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.rig.Node;
import dev.kvorum.testing.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// Wipes a follower of three members under steady puts, and measures the time from its start until it votes.
record RejoinRounds(Healing options) {
  private static final int TARGET_SECONDS = 15;
  private static final Duration PROMOTION_LIMIT = Duration.ofMinutes(5);

  /// @return whether every round has met the target
  boolean run() throws IOException, InterruptedException {
    double[] seconds = new double[options.rounds()];
    try (MeasuredCluster cluster = options.sides().cluster("rejoin", 3)) {
      LeaderPuts.startAndFill(cluster, List.of("--self-heal"), options.megabytes());
      for (int round = 0; round < seconds.length; round++) {
        cluster.findLeader();
        double megabytes = cluster.leader().requireStatus().getDbSizeInUse() / 1e6;
        try (SteadyPuts puts = LeaderPuts.steady(cluster, options.rate())) {
          Tally tally = puts.count();
          seconds[round] = rejoinSeconds(cluster, cluster.follower());
          System.out.printf(
              "  %.0f MB: votes after %.1f s; %,d puts, p99 %.0f ms, %d refused%n",
              megabytes, seconds[round], tally.answered(), tally.millisAt(99), tally.refused());
        }
      }
    }
    return Figures.printLongest("a wiped member votes after", seconds, TARGET_SECONDS);
  }

  private static double rejoinSeconds(MeasuredCluster cluster, Node member) {
    member.kill();
    member.deleteData();
    long begunNanos = System.nanoTime();
    member.start();
    cluster.awaitHealthy(member);
    Await.slowly(
        () -> "the member is promoted:\n" + member.logTail(),
        PROMOTION_LIMIT,
        () -> member.status() instanceof StatusResponse status && !status.getIsLearner());
    return (System.nanoTime() - begunNanos) / 1e9;
  }
}

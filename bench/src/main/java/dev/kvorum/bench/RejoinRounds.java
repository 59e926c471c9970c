package dev.kvorum.bench;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Wipes a follower of three members under steady puts, and measures the time from its start until it votes.
final class RejoinRounds {
  private static final int TARGET_SECONDS = 15;
  private static final int WAIT_SECONDS_MAX = 300;
  private static final long POLL_MILLIS = 50;

  private final Healing.Options options;

  RejoinRounds(Healing.Options options) {
    this.options = options;
  }

  /// @return whether every round has met the target
  boolean run() throws IOException, InterruptedException {
    double[] seconds = new double[options.rounds()];
    try (Cluster cluster = new Cluster("rejoin", options.binary(), options.site(), 3)) {
      LeaderPuts.startAndFill(cluster, List.of("--self-heal"), options.megabytes());
      for (int round = 0; round < seconds.length; round++) {
        cluster.findLeader();
        double megabytes = Cluster.status(cluster.leader()).getDbSizeInUse() / 1e6;
        try (SteadyPuts puts = LeaderPuts.steady(cluster, options.rate())) {
          Tally tally = puts.count();
          seconds[round] = rejoinSeconds(cluster.follower());
          System.out.printf(
              "  %.0f MB: votes after %.1f s; %,d puts, p99 %.0f ms, %d refused%n",
              megabytes, seconds[round], tally.answered(), tally.millisAt(99), tally.refused());
        }
      }
    }
    return Report.printLongest("a wiped member votes after", seconds, TARGET_SECONDS);
  }

  private static double rejoinSeconds(ServerProcess member) throws IOException, InterruptedException {
    member.kill();
    member.wipe();
    long begunNanos = System.nanoTime();
    member.launch();
    member.awaitHealthy();
    while (Cluster.status(member).getIsLearner()) {
      if (System.nanoTime() - begunNanos > TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX)) {
        throw new IOException("the member was not promoted within " + WAIT_SECONDS_MAX + " s:\n" + member.logTail());
      }
      Thread.sleep(POLL_MILLIS);
    }
    return (System.nanoTime() - begunNanos) / 1e9;
  }
}

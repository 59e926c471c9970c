package dev.kvorum.bench.recovery;

import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.rig.Node;
import java.io.IOException;
import java.util.List;

/// Compares the CPU time of a put with the default checks for damage and without any.
///
/// Two clusters take short turns, so that both see the same changes in the machine's speed. Each round has new
/// processes, because the JIT compilers do not produce the same code every time.
record ChecksumRounds(Healing options) {
  private static final List<String> OFF =
      List.of("--db-checksums=false", "--scrub-bytes-per-second=0", "--hash-compare-interval=0");

  private static final double TARGET = 1.05;
  private static final String SCRUBBED_BYTES = "kvorum_scrub_bytes_total";
  private static final int WARM_UP_TURNS_MAX = 60;

  /// @return whether both loads have met the target
  boolean run() throws IOException, InterruptedException {
    CostRatios bursts = new CostRatios(TARGET);
    CostRatios steady = new CostRatios(TARGET);
    for (int round = 0; round < options.rounds(); round++) {
      try (MeasuredCluster checked = options.sides().cluster("defaults", options.members());
          MeasuredCluster unchecked = options.sides().cluster("off", options.members())) {
        for (MeasuredCluster cluster : round % 2 == 0 ? List.of(checked, unchecked) : List.of(unchecked, checked)) {
          LeaderPuts.startAndFill(cluster, cluster == checked ? List.of() : OFF, options.megabytes());
        }
        warmUp(checked, unchecked);
        compare(checked, unchecked, this::steady, steady);
        compare(checked, unchecked, LeaderPuts::burst, bursts);
      }
    }
    System.out.println("\n" + CostRatios.header("defaults", TARGET));
    System.out.println(bursts.row("100x10"));
    System.out.println(steady.row("%,d puts/s".formatted(options.rate())));
    return bursts.meetsTarget() && steady.meetsTarget();
  }

  /// Sends both loads until the first pass of the scrub begins.
  private void warmUp(MeasuredCluster checked, MeasuredCluster unchecked) throws IOException, InterruptedException {
    for (int i = 0; i < WARM_UP_TURNS_MAX && scrubbedBytes(checked.leader()) == 0; i++) {
      steady(checked);
      steady(unchecked);
      LeaderPuts.burst(checked);
      LeaderPuts.burst(unchecked);
    }
  }

  private void compare(MeasuredCluster checked, MeasuredCluster unchecked, CostRatios.Turn turn, CostRatios ratios)
      throws IOException, InterruptedException {
    turn.run(checked); // a change of the load makes the JVM compile again
    turn.run(unchecked);
    double scrubbedBefore = scrubbedBytes(checked.leader());
    long begunNanos = System.nanoTime();
    System.out.print("  CPU-us/put, defaults/off:");
    ratios.takeTurns(checked, unchecked, turn, options.turns());
    double scrubbed = scrubbedBytes(checked.leader()) - scrubbedBefore;
    System.out.printf("; scrub %.1f MB/s%n", scrubbed * 1e3 / (System.nanoTime() - begunNanos));
    if (scrubbed == 0) {
      throw new IOException("the scrub did not run during the measurement");
    }
  }

  private long steady(MeasuredCluster cluster) throws IOException, InterruptedException {
    return LeaderPuts.steadySecond(cluster, options.rate());
  }

  private static double scrubbedBytes(Node member) throws IOException {
    return member.metric(SCRUBBED_BYTES);
  }
}

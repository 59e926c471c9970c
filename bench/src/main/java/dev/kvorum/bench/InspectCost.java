package dev.kvorum.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Compares the CPU time of a put with that in a build without the bookkeeping, by the method of [ChecksumRounds].
final class InspectCost {
  private static final double TARGET = 1.03;
  private static final int WARM_UP_TURNS = 5;

  private final Inspect.Options options;

  InspectCost(Inspect.Options options) {
    this.options = options;
  }

  /// @return whether both loads have met the target
  boolean run(Path older) throws IOException, InterruptedException {
    CostRatios bursts = new CostRatios(TARGET);
    CostRatios steady = new CostRatios(TARGET);
    for (int round = 0; round < options.rounds(); round++) {
      try (Cluster with = new Cluster("ours", options.ours(), options.site(), 1);
          Cluster without = new Cluster("older", older, options.site(), 1)) {
        for (Cluster cluster : round % 2 == 0 ? List.of(with, without) : List.of(without, with)) {
          cluster.members().getFirst().addFlags(List.of("--scrub-bytes-per-second=0"));
          options.startAndFill(cluster);
        }
        compare(with, without, LeaderPuts::burst, bursts);
        compare(with, without, cluster -> LeaderPuts.steadySecond(cluster, options.rate()), steady);
      }
    }
    System.out.println("\n" + CostRatios.header("bookkeeping", TARGET));
    System.out.println(bursts.row("100x10"));
    System.out.println(steady.row("%,d puts/s".formatted(options.rate())));
    return bursts.meetsTarget() && steady.meetsTarget();
  }

  private void compare(Cluster with, Cluster without, CostRatios.Turn turn, CostRatios ratios)
      throws IOException, InterruptedException {
    for (int i = 0; i < WARM_UP_TURNS; i++) {
      turn.run(with);
      turn.run(without);
    }
    System.out.print("  CPU-us/put, ours/older:");
    ratios.takeTurns(with, without, turn, options.turns());
    System.out.println();
  }
}

package dev.kvorum.bolt;

import java.util.SplittableRandom;

/// Runs the rounds of a random test. Each round has its own seed, and a failure names that seed.
final class Rounds {
  private Rounds() {}

  /// Runs `count` rounds, with the seeds from `first` on.
  static void run(long first, int count, Round round) {
    for (int i = 0; i < count; i++) {
      runOne(first + i, round);
    }
  }

  static void runOne(long seed, Round round) {
    try {
      round.run(new SplittableRandom(seed));
    } catch (Exception | AssertionError e) {
      throw new AssertionError("failed; replay with -Dkvorum.seed=" + seed, e);
    }
  }

  interface Round {
    void run(SplittableRandom random) throws Exception;
  }
}

package dev.kvorum.sim.cluster;

import dev.kvorum.member.config.HealingOptions;
import java.util.SplittableRandom;

/// The part of a [Scenario] that concerns damage and self-healing.
///
/// @param finalMembers the size to which a self-healing cluster grows
/// @param faultEveryNanos the usual time between two [DataFaults]
/// @param crashesAtSteps whether members crash shortly after their healing steps
/// @param hasOperator whether an operator changes the members of a self-healing cluster
/// @param hasDefaults whether the members get `--self-heal` and no other option
public record HealingPlan(
    HealingOptions options,
    int finalMembers,
    long faultEveryNanos,
    boolean crashesAtSteps,
    boolean hasOperator,
    boolean hasDefaults) {
  private static final int[] FOUNDERS = {1, 1, 2, 3, 3, 3, 3, 3, 3, 4, 5};

  static int drawFounders(SplittableRandom random) {
    return FOUNDERS[random.nextInt(FOUNDERS.length)];
  }

  static HealingPlan draw(
      SplittableRandom random, boolean selfHeals, boolean hasDefaults, int founders, int membersMax) {
    long compareNanos = 2_000_000_000L << random.nextInt(selfHeals ? 3 : 6);
    HealingOptions options =
        HealingOptions.DEFAULT
            .withDetection(true, 4L << (20 + random.nextInt(6)), compareNanos)
            .withSetAside(4 * DataFaults.FAULTS_MAX, 100_000_000)
            .withDefragmentation(10 + random.nextInt(50), 4_096L << random.nextInt(5));
    int target = random.nextInt(4) == 0 ? 5 : random.nextInt(4) == 0 ? founders : 3;
    return new HealingPlan(
        hasDefaults ? HealingOptions.DEFAULT.withSelfHeal() : selfHeals ? options.withSelfHeal() : options,
        Math.clamp(target, founders, membersMax),
        1_000_000_000L << random.nextInt(4),
        random.nextBoolean(),
        selfHeals && random.nextInt(3) == 0,
        hasDefaults);
  }
}

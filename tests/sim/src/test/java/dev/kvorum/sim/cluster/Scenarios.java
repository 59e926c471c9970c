package dev.kvorum.sim.cluster;

import dev.kvorum.member.config.HealingOptions;
import dev.kvorum.sim.net.Weather;
import dev.kvorum.sim.world.LatentDisk;

/// Stories in which nothing happens but what a test does.
final class Scenarios {
  private Scenarios() {}

  /// Three members whose disks are quick and whose network is fair.
  static Scenario quiet(boolean leaseCheckpoint) {
    return quiet(3, leaseCheckpoint);
  }

  static Scenario quiet(int members, boolean leaseCheckpoint) {
    return quiet(members, leaseCheckpoint, 1_000, 100);
  }

  static Scenario quiet(int members, boolean leaseCheckpoint, long snapshotCount, long catchupEntries) {
    return quiet(members, leaseCheckpoint, snapshotCount, catchupEntries, HealingOptions.DEFAULT);
  }

  static Scenario quiet(
      int members, boolean leaseCheckpoint, long snapshotCount, long catchupEntries, HealingOptions healing) {
    return quiet(
        members, leaseCheckpoint, snapshotCount, catchupEntries, healing, Scenario.Extras.QUOTA_NONE, NoisePlan.NONE);
  }

  /// Three members with `--self-heal` and `--compact-at-quota`.
  static Scenario compactingAt(long quotaBytes) {
    return quiet(3, false, 1_000, 100, HealingStage.OPTIONS, quotaBytes, NoisePlan.NONE);
  }

  /// Three members whose smallest window for proposals has this cost.
  static Scenario withWindow(int windowCost) {
    NoisePlan none = NoisePlan.NONE;
    NoisePlan noise =
        new NoisePlan(false, true, none.inlineKeys(), windowCost, none.waitingRequests(), none.prefixBytesMax());
    return quiet(3, false, 1_000, 100, HealingOptions.DEFAULT, Scenario.Extras.QUOTA_NONE, noise);
  }

  private static Scenario quiet(
      int members, boolean leaseCheckpoint, long snapshotCount, long catchupEntries, HealingOptions healing,
      long quotaBytes, NoisePlan noise) {
    return new Scenario(
        members, 0, 0, 0, 0, 3, 10, 0, true, false, false, snapshotCount, catchupEntries, 100_000_000, 1_000, 100,
        1_000_000_000, 0, LatentDisk.Speed.QUICK, Weather.FAIR, Scenario.Sizes.DEFAULT,
        new Scenario.Extras(
            false, false, quotaBytes, false, false, false, false, true, false, leaseCheckpoint, false, false, false),
        new HealingPlan(healing, members, 0, false, false, false),
        noise);
  }
}

package dev.kvorum.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Scenario;
import dev.kvorum.sim.world.Trace;
import dev.kvorum.testing.SeededTest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

class StarvationRunTest {
  private static final int SEEDS_MAX = 400;

  private static final List<String> MECHANISMS =
      List.of(
          "admission: delay for LOG",
          "admission: delay for WORKERS",
          "admission: drop for LOG",
          "admission: drop for WORKERS",
          "admission: reserve of slots",
          "admission: reserve of the window",
          "admission: grown window",
          "admission: write cancelled in the queue");

  @SeededTest
  void noClientStarvesInRunsThatUseEveryMechanism(long first) {
    Set<String> counted = new HashSet<>();
    for (long seed = first; seed < first + SEEDS_MAX && !counted.containsAll(MECHANISMS); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Scenario scenario = Scenario.draw(random, Simulator.MEMBERS_MAX);
      if (scenario.hasStarvationRun()) {
        Cluster cluster = StarvationRun.play(scenario, random, new Trace(null));
        assertThat(cluster.finding()).as("seed %d", seed).isNull();
        counted.addAll(cluster.counts().keySet());
      }
    }

    assertThat(counted).containsAll(MECHANISMS);
  }
}

package dev.kvorum.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;

class CopiedVolumesTest {
  @SeededTest
  void aClusterOnCopiesOfDifferentAgesKeepsWhatItAcknowledges(long seed) {
    for (int i = 0; i < Tier.count(4, 200); i++) {
      Stage stage = new Stage(seed + i, Scenarios.quiet(3 + i % 3, false, 5L << (i % 4), 2, HealingStage.OPTIONS));
      new CopiedVolumes(stage.cluster, stage.random.split()).play();
      stage.cluster.end();
      assertThat(stage.cluster.finding()).as("run %d", i).isNull();
    }
  }
}

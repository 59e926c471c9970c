package dev.kvorum.interop.recipefaults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.interop.RealPrograms;
import dev.kvorum.recipefaults.Coverage;
import dev.kvorum.recipefaults.FaultRun;
import dev.kvorum.recipefaults.process.Journal;
import dev.kvorum.recipefaults.workload.Workload;
import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// The seed chooses the faults, but a run in real time does not repeat exactly.
class RecipesOnEtcdTest {
  @LongTier
  @SeededTest
  void everyRecipeKeepsItsGuaranteeOnThreeMembersOfEtcd(
      long seed, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
    FaultRun.Plan plan =
        new FaultRun.Plan(Workload.RECIPES, Tier.count(1, 12), Duration.ofMillis(600), Duration.ofSeconds(2));
    Journal journal;
    try (ProcessCluster cluster = new ProcessCluster(directory)) {
      cluster.start(RealPrograms.etcd());
      journal = FaultRun.run(cluster, seed, plan);
    }
    Coverage coverage = new Coverage();
    coverage.add(journal);
    System.out.print(coverage);
    assertThat(journal.findings()).as(() -> journal.historyOfFindings() + "etcd's logs are in " + directory).isEmpty();
    assertThat(coverage.uncheckedRecipes()).isEmpty();
  }
}

package dev.kvorum.recipefaults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.recipefaults.process.Journal;
import dev.kvorum.recipefaults.workload.Workload;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;
import org.junit.jupiter.api.Test;

class RecipeFaultsTest {
  @SeededTest
  void everyRecipeKeepsItsGuaranteeUnderFaults(long seed) {
    Coverage coverage = new Coverage();
    // Any change of the code gives a seed another history, so a rare situation may need a few more seeds.
    for (int i = 0; i < Tier.count(3, 1_000) || i < 50 && !coverage.missingSituations().isEmpty(); i++) {
      long round = seed + i;
      Journal journal = FaultRun.embedded(round, Workload.RECIPES);
      assertThat(journal.findings())
          .as(() -> journal.historyOfFindings() + "repeat with: bin/recipe-faults " + round)
          .isEmpty();
      coverage.add(journal);
    }
    System.out.print(coverage);
    assertThat(coverage.uncheckedRecipes()).isEmpty();
    assertThat(coverage.missingSituations()).isEmpty();
  }

  @Test
  void aSeedHasTheSameHistoryEachTime() {
    String first = history(1);
    assertThat(history(1)).isNotEmpty().isEqualTo(first);
  }

  /// The keys of a queue's items contain the time of day.
  private static String history(long seed) {
    return FaultRun.embedded(seed, Workload.RECIPES).history().replaceAll("queue/\\d{19}", "queue/TIME");
  }
}

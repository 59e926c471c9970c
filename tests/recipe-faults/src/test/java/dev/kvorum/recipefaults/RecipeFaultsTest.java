package dev.kvorum.recipefaults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.recipefaults.process.Journal;
import dev.kvorum.recipefaults.workload.Workload;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;
import org.junit.jupiter.api.Test;

class RecipeFaultsTest {
  /// Both tests use this run, because a run takes seconds.
  private static final Journal SEED_ONE = FaultRun.embedded(1, Workload.RECIPES);

  @SeededTest
  void everyRecipeKeepsItsGuaranteeUnderFaults(long seed) {
    Coverage coverage = new Coverage();
    // Any change of the code gives a seed another history, so a rare situation may need a few more seeds.
    for (int i = 0; i < Tier.count(3, 1_000) || i < 50 && !coverage.missingSituations().isEmpty(); i++) {
      long round = seed + i;
      Journal journal = round == 1 ? SEED_ONE : FaultRun.embedded(round, Workload.RECIPES);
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
    assertThat(history(FaultRun.embedded(1, Workload.RECIPES))).isNotEmpty().isEqualTo(history(SEED_ONE));
  }

  /// The keys of a queue's items contain the time of day.
  private static String history(Journal journal) {
    return journal.history().replaceAll("queue/\\d{19}", "queue/TIME");
  }
}

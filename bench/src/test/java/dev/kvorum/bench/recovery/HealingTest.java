package dev.kvorum.bench.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.bench.CommandLines;
import org.junit.jupiter.api.Test;

class HealingTest {
  @Test
  void oneExpensiveTurnCountsAgainstTheTarget() {
    CostRatios ratios = new CostRatios(1.05);
    ratios.add(10, 10);
    ratios.add(9, 10);
    ratios.add(11, 10);
    assertThat(ratios.meetsTarget()).isTrue();
    ratios.add(14, 10);
    assertThat(ratios.row("put")).isEqualTo("| put | 11.0 | 10.0 | **1.100** | 1.00 to 1.10 | 0.90 to 1.40 | MISSED |");
  }

  @Test
  void aSecondServerIsRefused() {
    assertThatThrownBy(() -> CommandLines.parse(Healing.class, "healing --against /bin/sh"))
        .hasMessageContaining("takes no --against");
  }
}

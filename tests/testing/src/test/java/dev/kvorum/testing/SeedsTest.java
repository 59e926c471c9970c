package dev.kvorum.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SeedsTest {
  @Test
  void theFirstTwoTiersRunTheFixedSeedAndTheRegressions() {
    assertThat(Seeds.choose(null, Tier.QUICK, 77)).containsExactly(1L, 77L);
    assertThat(Seeds.choose(null, Tier.CI)).containsExactly(1L);
  }

  @Test
  void theLongTierRunsAFreshSeedAndTheRegressions() {
    assertThat(LongStream.range(0, 10).flatMap(_ -> Seeds.choose(null, Tier.LONG)).distinct()).hasSizeGreaterThan(1);
    assertThat(Seeds.choose(null, Tier.LONG, 77)).hasSize(2).endsWith(77L);
  }

  @Test
  void aGivenSeedRunsAlone() {
    assertThat(Seeds.choose("-5", Tier.LONG, 77)).containsExactly(-5L);
  }

  @Test
  void aMisspeltTierIsRefused() {
    assertThat(Tier.named(null)).isEqualTo(Tier.QUICK);
    assertThatThrownBy(() -> Tier.named("full")).hasMessage("KVORUM_TIER must be quick, ci or long, not full");
  }
}

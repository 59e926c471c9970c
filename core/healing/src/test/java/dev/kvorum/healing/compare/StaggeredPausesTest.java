package dev.kvorum.healing.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class StaggeredPausesTest {
  private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

  @Test
  void idsSpreadThePausesOverThreeQuartersOfThePeriod() {
    assertThat(LongStream.range(1000, 1045).map(id -> StaggeredPauses.stagger(id, 60)))
        .containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(16, 60).boxed().toList());
  }

  @Test
  void pausesDoubleAndAreStaggeredUntilTheyAreThePeriod() {
    StaggeredPauses pauses = new StaggeredPauses(3, 10, 100);
    assertThat(LongStream.generate(pauses::nextNanos).limit(6)).containsExactly(17L, 37L, 77L, 97L, 100L, 100L);
  }

  @Test
  void aPeriodThatIsShorterThanTheFirstPauseHoldsFromTheStart() {
    StaggeredPauses pauses = new StaggeredPauses(3, 10, 8);
    assertThat(pauses.nominalNanos()).isEqualTo(8);
    assertThat(pauses.nextNanos()).isEqualTo(8);
  }

  @Test
  void everyIdGetsAPauseWithinThePeriod() {
    for (long id : new long[] {0, 1, -1, Long.MIN_VALUE, Long.MAX_VALUE, MINUTE - MINUTE / 4 - 1}) {
      assertThat(StaggeredPauses.stagger(id, MINUTE)).isBetween(MINUTE / 4 + 1, MINUTE);
      assertThat(StaggeredPauses.stagger(id, 1)).isEqualTo(1);
    }
  }
}

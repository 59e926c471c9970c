package dev.kvorum.healing.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FirstPauseTest {
  private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

  @Test
  void idsSpreadThePausesOverThreeQuartersOfThePeriod() {
    assertThat(LongStream.range(1000, 1045).map(id -> FirstPause.nanos(id, 60)))
        .containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(16, 60).boxed().toList());
  }

  @Test
  void everyIdGetsAPauseWithinThePeriod() {
    for (long id : new long[] {0, 1, -1, Long.MIN_VALUE, Long.MAX_VALUE, MINUTE - MINUTE / 4 - 1}) {
      assertThat(FirstPause.nanos(id, MINUTE)).isBetween(MINUTE / 4 + 1, MINUTE);
      assertThat(FirstPause.nanos(id, 1)).isEqualTo(1);
    }
  }
}

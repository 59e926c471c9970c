package dev.kvorum.healing.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FirstPauseTest {
  private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

  @Test
  void theMembersOfEtcdsExampleClusterAreSecondsApart() {
    long[] pauses =
        LongStream.of(0x8211f1d0f64f3269L, 0x91bc3c398fb3c146L, 0xfd422379fda50e48L)
            .map(id -> FirstPause.nanos(id, MINUTE))
            .sorted()
            .toArray();

    assertThat(pauses[1] - pauses[0]).isGreaterThan(TimeUnit.SECONDS.toNanos(1));
    assertThat(pauses[2] - pauses[1]).isGreaterThan(TimeUnit.SECONDS.toNanos(1));
  }

  @Test
  void everyIdGetsAPauseWithinThePeriod() {
    for (long id : new long[] {0, 1, -1, Long.MIN_VALUE, Long.MAX_VALUE, MINUTE - MINUTE / 4 - 1}) {
      assertThat(FirstPause.nanos(id, MINUTE)).isBetween(MINUTE / 4 + 1, MINUTE);
      assertThat(FirstPause.nanos(id, 1)).isEqualTo(1);
    }
  }
}

package dev.kvorum.inspect.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.doctor.MemberFacts.Growth;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;

class GrowthForecastTest {
  private static final long QUOTA = 1_000_000;

  /// The forecast after each minute of ten hours.
  private static List<Growth> forecasts(IntToLongFunction sizeAtMinute) {
    List<Growth> all = new ArrayList<>();
    GrowthForecast forecast = GrowthForecast.EMPTY;
    for (int minute = 0; minute < 600; minute++) {
      long size = sizeAtMinute.applyAsLong(minute);
      forecast = forecast.withMinute(size, size);
      all.add(forecast.at(size, QUOTA));
    }
    return all;
  }

  @Test
  void steadyGrowthIsKnownAfterTwelveMinutes() {
    List<Growth> all = forecasts(minute -> 1_000L * minute);
    assertThat(all.subList(0, 11)).containsOnly(Growth.NONE);
    assertThat(all.get(11)).isEqualTo(new Growth(60_000, 989 * 60, 12 * 60));
    assertThat(all.getLast()).isEqualTo(new Growth(60_000, 401 * 60, 8 * 3_600));
  }

  @Test
  void aBulkLoadIsNoGrowth() {
    assertThat(forecasts(minute -> 100_000L * Math.clamp(minute - 50, 0, 5))).containsOnly(Growth.NONE);
  }

  @Test
  void whatCompactionTakesBackIsNoGrowth() {
    assertThat(forecasts(minute -> minute % 5 * 10_000L)).containsOnly(Growth.NONE);
    assertThat(forecasts(minute -> (minute + 50) % 60 * 10_000L)).containsOnly(Growth.NONE);
  }

  @Test
  void aTrendIsFoundBelowTheCompactions() {
    assertThat(forecasts(minute -> minute % 5 * 10_000L + minute * 100L).subList(120, 600))
        .allSatisfy(growth -> assertThat(growth.bytesPerHour()).isBetween(5_000L, 7_000L));
    assertThat(forecasts(minute -> minute % 60 * 10_000L + minute * 100L).subList(480, 600))
        .allSatisfy(growth -> assertThat(growth.bytesPerHour()).isEqualTo(6_000));
  }

  @Test
  void aSuddenGrowthIsFoundAfterQuietHours() {
    assertThat(forecasts(minute -> Math.max(0, minute - 400) * 1_000L).subList(412, 600))
        .allSatisfy(growth -> assertThat(growth.bytesPerHour()).isBetween(30_000L, 60_000L));
  }

  @Test
  void aDefragmentationLowersTheRateOnlyForAWhile() {
    List<Growth> all = forecasts(minute -> minute * 1_000L - (minute < 100 ? 0 : 40_000));
    assertThat(all.get(100).bytesPerHour()).isBetween(0L, 36_000L);
    assertThat(all.get(160).bytesPerHour()).isEqualTo(60_000);
  }
}

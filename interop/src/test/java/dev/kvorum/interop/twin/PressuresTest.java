package dev.kvorum.interop.twin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.interop.twin.Pressure.History;
import dev.kvorum.interop.twin.Pressure.Patience;
import dev.kvorum.interop.twin.Pressure.Request;
import dev.kvorum.interop.twin.Pressure.WatchOption;
import dev.kvorum.testing.SeededTest;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

class PressuresTest {
  private static List<Scenario> run(long seed, int rounds) {
    return IntStream.range(0, rounds * Scenarios.ROUND)
        .mapToObj(number -> Scenarios.draw(seed, number))
        .filter(scenario -> scenario.pressure() != null)
        .toList();
  }

  private static Pressure pressure(Scenario scenario) {
    return Objects.requireNonNull(scenario.pressure());
  }

  private static List<Scenario> fiveOf(long seed, Family family) {
    return run(seed, 5).stream().filter(scenario -> scenario.family() == family).toList();
  }

  @SeededTest
  void inFiveRoundsEachOpenFamilyMeetsEachLimitWithAndWithoutAFault(long seed) {
    for (Family family : List.of(Family.BURSTS, Family.LARGE_ANSWERS, Family.WATCHES, Family.IMPATIENT)) {
      List<Scenario> some = fiveOf(seed, family);
      assertThat(some).map(one -> one.setting().memoryMebibytes()).contains(256, 512, 1_024, 4_096, Setting.NO_LIMIT);
      assertThat(some).map(one -> one.fault() == Fault.NONE).contains(true, false);
      assertThat(some).map(one -> pressure(one).connections() == 1).contains(true, false);
    }
  }

  @SeededTest
  void fiveRoundsHaveEachRequestValueSizeWatchAndWayToGiveUp(long seed) {
    List<Pressure> all = run(seed, 5).stream().map(PressuresTest::pressure).toList();
    assertThat(all).map(one -> one.requests().request()).contains(Request.values());
    assertThat(all).map(one -> one.requests().patience()).contains(Patience.values());
    assertThat(all).map(one -> one.watches().history()).contains(History.values());
    assertThat(fiveOf(seed, Family.BURSTS).stream().map(one -> pressure(one).valueBytes()).toList())
        .anyMatch(bytes -> bytes <= 1_000)
        .anyMatch(bytes -> bytes >= 2_000 && bytes <= 50_000)
        .anyMatch(bytes -> bytes >= 100_000);
  }

  @SeededTest
  void watchesHaveEachOption(long seed) {
    assertThat(run(seed, 100)).flatMap(one -> pressure(one).watches().options()).contains(WatchOption.values());
  }

  @SeededTest
  void aLoadFitsTheDefaultLimitsAndUsesAMemberThatTheFaultHits(long seed) {
    for (Scenario scenario : run(seed, 100)) {
      Pressure pressure = pressure(scenario);
      assertThat(pressure.valueBytes()).isLessThan(1_500_000);
      assertThat((long) pressure.keys() * pressure.valueBytes()).isBetween(1L, 160_000_000L);
      assertThat(scenario.fault() == Fault.NONE || scenario.members().contains(scenario.setting().member())).isTrue();
    }
  }
}

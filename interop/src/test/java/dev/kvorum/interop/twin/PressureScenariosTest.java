package dev.kvorum.interop.twin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.interop.twin.Pressure.History;
import dev.kvorum.interop.twin.Pressure.Kind;
import dev.kvorum.interop.twin.Pressure.Patience;
import dev.kvorum.interop.twin.Pressure.Request;
import dev.kvorum.interop.twin.Pressure.Size;
import dev.kvorum.interop.twin.Pressure.WatchOption;
import dev.kvorum.testing.SeededTest;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

class PressureScenariosTest {
  private static List<Scenario> run(long seed, int count) {
    return IntStream.range(0, count).mapToObj(number -> PressureScenarios.draw(seed, number)).toList();
  }

  private static Pressure pressure(Scenario scenario) {
    return Objects.requireNonNull(scenario.pressure());
  }

  @SeededTest
  void inThirtyScenariosEachKindMeetsEachSizeAndLimitWithAndWithoutAFault(long seed) {
    for (Kind kind : Kind.values()) {
      List<Scenario> some = run(seed, 30).stream().filter(scenario -> pressure(scenario).kind() == kind).toList();
      assertThat(some).map(scenario -> pressure(scenario).size()).contains(Size.values());
      assertThat(some).map(Scenario::memoryMebibytes).containsOnly(512, 1_024);
      assertThat(some).map(scenario -> scenario.fault() == Fault.NONE).contains(true, false);
      assertThat(some).map(scenario -> pressure(scenario).connections() == 1).contains(true, false);
    }
  }

  @SeededTest
  void thirtyScenariosHaveEachRequestValueSizeWatchAndWayToGiveUp(long seed) {
    List<Pressure> all = run(seed, 30).stream().map(PressureScenariosTest::pressure).toList();
    assertThat(all).map(one -> one.requests().request()).contains(Request.values());
    assertThat(all).map(one -> one.requests().patience()).contains(Patience.values());
    assertThat(all).map(one -> one.watches().history()).contains(History.values());
    assertThat(all.stream().filter(one -> one.kind() == Kind.WATCHES).map(one -> one.watches().options()).toList())
        .anyMatch(options -> options.containsAll(List.of(WatchOption.OWN_STREAM, WatchOption.PREV_KV)))
        .anyMatch(options -> !options.contains(WatchOption.OWN_STREAM));
    assertThat(all.stream().filter(one -> one.kind() == Kind.BURSTS).map(Pressure::valueBytes).toList())
        .anyMatch(bytes -> bytes <= 1_000)
        .anyMatch(bytes -> bytes >= 2_000 && bytes <= 50_000)
        .anyMatch(bytes -> bytes >= 100_000);
  }

  @SeededTest
  void aLoadFitsTheDefaultLimitsAndUsesAMemberThatTheFaultHits(long seed) {
    for (Scenario scenario : run(seed, 1_000)) {
      Pressure pressure = pressure(scenario);
      assertThat(pressure.valueBytes()).isLessThan(1_500_000);
      assertThat((long) pressure.keys() * pressure.valueBytes()).isBetween(1L, 160_000_000L);
      assertThat(scenario.fault() == Fault.NONE || scenario.members().contains(pressure.member())).isTrue();
    }
  }
}

package dev.kvorum.interop.twin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.kvorum.interop.twin.Scenario.Severity;
import dev.kvorum.testing.Arguments;
import dev.kvorum.testing.Repository;
import dev.kvorum.testing.SeededTest;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScenariosTest {
  private static Stream<Scenario> run(long seed, int first, int count) {
    return IntStream.range(first, first + count).mapToObj(number -> Scenarios.draw(seed, number));
  }

  private static long pairs(Stream<Scenario> scenarios) {
    return scenarios
        .filter(scenario -> scenario.family() == Family.FAULT)
        .map(scenario -> List.of(scenario.fault(), scenario.target()))
        .distinct()
        .count();
  }

  private static List<Scenario> selected(String line) {
    Path root = Repository.root();
    Stream<String> words = Stream.concat(Stream.of(root.toString(), root + "/bin"), Stream.of(line.split(" ")));
    return Arguments.read(words.toList(), Options::parse).scenarios();
  }

  @SeededTest
  void anyTwentyOneConsecutiveScenariosHaveEveryFamily(long seed) {
    for (int first = 0; first < 50; first++) {
      assertThat(run(seed, first, 21).map(Scenario::family)).contains(Family.values());
    }
  }

  @SeededTest
  void anyFiveRoundsHaveEveryPairOfFaultAndTarget(long seed) {
    for (int first = 0; first < 50; first++) {
      assertThat(pairs(run(seed, first, 5 * Scenarios.ROUND))).isEqualTo(Scenarios.PAIRS);
    }
  }

  @SeededTest
  void theFaultsOfTwoRoundsMeetEveryValueOfEveryDimension(long seed) {
    List<Scenario> faults = run(seed, 0, 2 * Scenarios.ROUND).filter(one -> one.family() == Family.FAULT).toList();
    assertThat(faults).map(Scenario::load).contains(Load.values());
    List<Setting> settings = faults.stream().map(Scenario::setting).toList();
    assertThat(settings).map(Setting::route).contains(Route.values());
    assertThat(settings).map(Setting::memoryMebibytes).contains(256, 512, 1_024, 4_096, Setting.NO_LIMIT);
    assertThat(settings).map(one -> one.sync().toMillis()).contains(0L, 10L, 50L);
    assertThat(settings).map(one -> one.electionTimeout().toMillis()).contains(500L, 1_000L, 2_500L);
  }

  @SeededTest
  void everyPairMeetsEverySeverity(long seed) {
    for (Severity severity : Severity.values()) {
      assertThat(pairs(run(seed, 0, 20 * Scenarios.ROUND).filter(scenario -> scenario.severity() == severity)))
          .isEqualTo(Scenarios.PAIRS);
    }
  }

  @Test
  void aScenarioAloneIsTheSameAsInItsRun() {
    assertThat(selected("--seed 5")).hasSize(105).isNotEqualTo(selected("--seed 6"));
    assertThat(selected("--seed 5 --scenario 47")).containsExactly(selected("--seed 5").get(47));
  }

  @Test
  void aSelectionSkipsTheOtherScenarios() {
    assertThat(selected("--seed 5 --fault slow-wal --target all --severity high --load steady --times 2"))
        .hasSize(2)
        .allMatch(scenario -> scenario.toString().contains("slow-wal of all [m0, m1, m2], high (1200 ms), steady"))
        .allMatch(scenario -> scenario.equals(Scenarios.draw(5, scenario.number())));
  }

  @Test
  void scenariosAreSelectedByTheirFamilyAndRoute() {
    assertThat(selected("--seed 5 --family slow-readers --route nginx --times 2 --list"))
        .hasSize(2)
        .allMatch(scenario -> scenario.family() == Family.SLOW_READERS && scenario.setting().route() == Route.NGINX);
    assertThatIllegalArgumentException().isThrownBy(() -> selected("--family failover --route direct"));
  }

  @Test
  void aWrongCommandLineIsRefused() {
    for (String line :
        List.of("--fault fire", "--plays 11", "--times 0", "--seed x", "--seed", "--members 5", "--server /none")) {
      assertThatIllegalArgumentException().as(line).isThrownBy(() -> selected(line));
    }
  }
}

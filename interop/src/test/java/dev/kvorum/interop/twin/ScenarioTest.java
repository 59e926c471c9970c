package dev.kvorum.interop.twin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.kvorum.interop.twin.Scenario.Severity;
import dev.kvorum.interop.twin.Scenario.Target;
import dev.kvorum.testing.Arguments;
import dev.kvorum.testing.Repository;
import dev.kvorum.testing.SeededTest;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScenarioTest {
  private static Stream<Scenario> run(long seed, int first, int count) {
    return IntStream.range(first, first + count).mapToObj(number -> Scenario.draw(seed, number));
  }

  private static long pairs(Stream<Scenario> scenarios) {
    return scenarios.map(scenario -> List.of(scenario.fault(), scenario.target())).distinct().count();
  }

  private static List<Scenario> selected(String line) {
    Path root = Repository.root();
    Stream<String> words = Stream.concat(Stream.of(root.toString(), root + "/bin"), Stream.of(line.split(" ")));
    return Arguments.read(words.toList(), Options::parse).scenarios();
  }

  @SeededTest
  void anySixtyConsecutiveScenariosHaveEveryPairOfFaultAndTarget(long seed) {
    for (int first = 0; first < 200; first++) {
      assertThat(pairs(run(seed, first, 60))).isEqualTo(Fault.REAL.size() * (long) Target.values().length);
    }
  }

  @SeededTest
  void everyPairMeetsEverySeverity(long seed) {
    for (Severity severity : Severity.values()) {
      assertThat(pairs(run(seed, 0, 4 * Scenario.PAIRS).filter(scenario -> scenario.severity() == severity)))
          .isEqualTo(Scenario.PAIRS);
    }
  }

  @Test
  void aScenarioAloneIsTheSameAsInItsRun() {
    assertThat(selected("--seed 5")).hasSize(60).isNotEqualTo(selected("--seed 6"));
    assertThat(selected("--seed 5 --scenario 47")).containsExactly(selected("--seed 5").get(47));
  }

  @Test
  void aSelectionSkipsTheOtherScenarios() {
    assertThat(selected("--seed 5 --fault slow-wal --target all --severity high --load steady --times 2"))
        .hasSize(2)
        .allMatch(scenario -> scenario.toString().contains("slow-wal of all [m0, m1, m2], high (1200 ms), steady"))
        .allMatch(scenario -> scenario.equals(Scenario.draw(5, scenario.number())));
  }

  @Test
  void pressureScenariosAreSelectedByTheirKind() {
    assertThat(selected("--seed 5")).allMatch(scenario -> scenario.pressure() == null);
    List<Scenario> all = selected("--seed 5 --pressure all");
    assertThat(all).hasSize(30).isNotEqualTo(selected("--seed 6 --pressure all"));
    assertThat(selected("--seed 5 --pressure all --scenario 17")).containsExactly(all.get(17));
    assertThat(selected("--seed 5 --pressure watches --times 2")).containsExactly(all.get(2), all.get(6));
    assertThatIllegalArgumentException().isThrownBy(() -> selected("--pressure high"));
    assertThatIllegalArgumentException().isThrownBy(() -> selected("--fault none"));
  }

  @Test
  void aWrongCommandLineIsRefused() {
    for (String line : List.of("--fault fire", "--times 0", "--seed x", "--seed", "--members 5", "--server /none")) {
      assertThatIllegalArgumentException().as(line).isThrownBy(() -> selected(line));
    }
  }
}

package dev.kvorum.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArgumentsTest {
  private static List<Object> read(String line) {
    return Arguments.read(
        List.of(line.split(" ")),
        arguments ->
            List.of(
                arguments.first("command"),
                arguments.isGiven("-v"),
                arguments.numbers("--rate", "1,2", 1, 9),
                arguments.decimal("--cpus", 1, 0.1, 9),
                arguments.choices("--tiers", List.of(Tier.values())),
                arguments.seed("--seed", 0),
                arguments.rest()));
  }

  @Test
  void optionsStandAnywhereAndTheLastValueCounts() {
    assertThat(read("run")).hasToString("[run, false, [1, 2], 1.0, [QUICK, CI, LONG], 0, []]");
    assertThat(read("run a --seed 1 -v --tiers long,ci -5 --cpus .5 --rate 3 --seed -7"))
        .hasToString("[run, true, [3], 0.5, [LONG, CI], -7, [a, -5]]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "run --seed | --seed needs a value",
        "run --seed x | --seed takes a number, not x",
        "run --rate 1,10 | --rate takes a number from 1 to 9, not 10",
        "run --cpus NaN | --cpus takes a number from 0.1 to 9.0, not NaN",
        "run --tiers short | --tiers takes quick, ci, long, not short",
        "run --fast | not understood: --fast"
      })
  void anErrorNamesTheOption(String line, String message) {
    assertThatIllegalArgumentException().isThrownBy(() -> read(line)).withMessage(message);
  }
}

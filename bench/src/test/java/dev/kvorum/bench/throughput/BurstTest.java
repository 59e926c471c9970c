package dev.kvorum.bench.throughput;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.bench.CommandLines;
import dev.kvorum.bench.load.SimultaneousPuts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BurstTest {
  private static Burst parse(String line) {
    return CommandLines.parse(Burst.class, line);
  }

  @Test
  void theDefaultRowsHaveBothDisksAndBothNumbersOfConnections() {
    Burst burst = parse("burst");
    assertThat(burst.setups())
        .extracting(Burst.Setup::name)
        .containsExactly(
            "1 connection, fast disk",
            "100 connections, fast disk",
            "1 connection, syncs of 100 ms",
            "100 connections, syncs of 100 ms");
    assertThat(burst.setups().getLast().puts()).isEqualTo(new SimultaneousPuts(100, 1_000_000, 100));
  }

  @Test
  void optionsSelectOneRow() {
    assertThat(parse("burst --puts 16 --value-size 5000 --conns 4 --sync 20").setups())
        .containsExactly(new Burst.Setup(new SimultaneousPuts(16, 5_000, 4), 20));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--puts 0", "--puts 1000", "--conns 101", "--sync -1", "--value-size 4", "--seconds 5"})
  void aWrongOptionIsRefused(String options) {
    assertThatThrownBy(() -> parse("burst " + options)).isInstanceOf(IllegalArgumentException.class);
  }
}

package dev.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// The many ways to write a value, and the one value that each means.
class TakenInputTest {
  @TempDir Path directory;

  static Stream<Arguments> table() {
    return TypedInput.rows("taken-input.tsv")
        .map(c -> Arguments.of(new TypedInput(c.subList(1, c.size())), c.getFirst()));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("table")
  void isTakenAsMeant(TypedInput input, String setting) throws IOException {
    assertThat(input.settings(directory)).contains(setting);
  }
}

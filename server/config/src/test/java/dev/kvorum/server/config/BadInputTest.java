package dev.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Bad input, and how etcd refuses it: `bad-input.tsv` was written down from what that program did. Below etcd's line
/// there may be a hint of ours, which [HintTest] reads.
class BadInputTest {
  @TempDir Path directory;

  /// Columns: exit code; `usage`, `plain` or the log message; text; what was typed.
  static Stream<Arguments> table() {
    return TypedInput.rows("bad-input.tsv")
        .map(c -> Arguments.of(new TypedInput(c.subList(3, c.size())), Integer.parseInt(c.get(0)), c.get(1), c.get(2)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("table")
  void isRefusedAsEtcdDoes(TypedInput input, int exitCode, String where, String text) throws IOException {
    StartRequest request = input.read(directory);
    switch (request) {
      case StartRequest.BadUsage(String line) -> {
        assertThat(where).isEqualTo("usage");
        assertThat(line.lines().findFirst()).hasValue(text);
        assertThat(exitCode).isEqualTo(2);
      }
      case StartRequest.Refused(int code, String line, List<Note> notes) -> {
        assertThat(code).isEqualTo(exitCode);
        if (where.equals("plain")) {
          assertThat(line.lines().findFirst()).hasValue(text);
        } else {
          assertThat(notes.stream().filter(note -> note.message().equals(where)).flatMap(n -> n.fields().stream()))
              .anyMatch(field -> field.toString().equals(text));
        }
      }
      default -> throw new AssertionError("accepted: " + request);
    }
  }
}

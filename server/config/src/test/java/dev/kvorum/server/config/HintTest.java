package dev.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// What helps an operator on after a slip.
class HintTest {
  @TempDir Path directory;

  static Stream<Arguments> table() {
    return TypedInput.rows("hints.tsv").map(c -> Arguments.of(new TypedInput(c.subList(1, c.size())), c.getFirst()));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("table")
  void namesTheSettingAndWhatToWrite(TypedInput input, String hint) throws IOException {
    assertThat(hints(input.read(directory))).anySatisfy(said -> assertThat(said).endsWith(hint));
  }

  @Test
  void variablesOfOthersBringNone() throws IOException {
    TypedInput input =
        new TypedInput(
            List.of("ETCD_PORT_2379_TCP_ADDR=10.0.0.1", "ETCD_SERVICE_HOST=a", "ETCD_PORT=1", "ETCD_VER=v3.5.0"));
    assertThat(hints(input.read(directory))).isEmpty();
  }

  @Test
  void keysThatEtcdKnowsAndEmptyOnesAreNoSlips() throws IOException {
    String keys = "file:client-transport-security:\\n  allowed-cn: [a]\\ndiscovery:\\nx: &x {name: a}\\n<<: *x";
    StartRequest.Serve request = (StartRequest.Serve) new TypedInput(List.of(keys)).read(directory);
    assertThat(request.notes()).extracting(Note::message).noneMatch(message -> message.startsWith("unknown key"));
  }

  private static List<String> hints(StartRequest request) {
    return switch (request) {
      case StartRequest.BadUsage(String line) -> line.lines().skip(1).toList();
      case StartRequest.Refused(int code, String line, List<Note> notes) -> {
        List<String> all = new ArrayList<>(line.lines().skip(1).toList());
        all.addAll(hintsIn(notes));
        yield all;
      }
      case StartRequest.Serve(ServerConfig config, List<Note> notes) -> hintsIn(notes);
      default -> List.of();
    };
  }

  private static List<String> hintsIn(List<Note> notes) {
    List<String> hints = new ArrayList<>();
    for (Note note : notes) {
      int key = note.fields().indexOf("hint");
      if (key >= 0) {
        hints.add(note.fields().get(key + 1).toString());
      }
    }
    return hints;
  }
}

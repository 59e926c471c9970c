package dev.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SuspiciousValuesTest {
  private static final String TEXT = "a text that begins or ends with these quotes or spaces";

  @TempDir Path directory;

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      quoteCharacter = '`',
      value = {
        "--max-wals=017, --max-wals, 15",
        "file:snapshot-count: 10.000, snapshot-count in line 1, 10",
        "file:grpc-keepalive-min-time: 5, grpc-keepalive-min-time in line 1, 5ns",
        "--metrics=extended, --metrics, basic",
        "--backend-bbolt-freelist-type=hash, --backend-bbolt-freelist-type, map",
        "ETCD_NAME=\"m0\", ETCD_NAME, " + TEXT,
        "--name=' m0', --name, " + TEXT,
        "file:name: “m0”, name in line 1, " + TEXT,
        "ETCD_DATA_DIR=/data\\r, ETCD_DATA_DIR, a text with control characters",
        "--log-outputs='/a.log', --log-outputs, " + TEXT,
      })
  void isTakenAsEtcdDoesAndTold(String typed, String setting, String takenAs) throws IOException {
    assertThat(notes(typed))
        .filteredOn(note -> note.message().equals("a setting may not say what was meant"))
        .singleElement()
        .satisfies(
            note -> {
              assertThat(note.fields().get(1)).isEqualTo(setting);
              assertThat(note.fields().getLast()).isEqualTo(takenAs);
            });
  }

  @Test
  void plainValuesBringNoDoubt() throws IOException {
    String[] plain = {
      "--name=m0", "--max-wals=0", "--log-level=Warning", "--metrics=Extensive", "--grpc-keepalive-interval=0s",
      "--log-rotation-config-json={\"maxsize\": 1}", "--max-txn-ops=0x10", "--log-outputs=stderr, stdout",
      "file:grpc-keepalive-interval: 0", "file:snapshot-count: 12.0", "file:grpc-keepalive-min-time: 1ms",
    };
    for (String typed : plain) {
      assertThat(notes(typed)).as(typed).extracting(Note::message)
          .doesNotContain("a setting may not say what was meant");
    }
  }

  @Test
  void whatAConfigurationFileMakesVoidIsNamed() throws IOException {
    assertThat(notes("file:name: a", "--max-wals=3", "ETCD_NAME=b"))
        .contains(
            Note.warn(
                "beside a configuration file these have no effect", "settings", List.of("ETCD_NAME", "--max-wals")));
  }

  private List<Note> notes(String... typed) throws IOException {
    return ((StartRequest.Serve) new TypedInput(List.of(typed)).read(directory)).notes();
  }
}

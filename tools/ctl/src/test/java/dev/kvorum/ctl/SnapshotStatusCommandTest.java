package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.cli.Input;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotStatusCommandTest {
  @TempDir private Path directory;
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

  private int run(String... words) {
    printed.reset();
    Output output = new Output(printed);
    return Main.program()
        .run(List.of(words), new Terminal(new Input(InputStream.nullInputStream()), output, output, Map.of()));
  }

  private String printed() {
    return printed.toString(StandardCharsets.UTF_8);
  }

  @Test
  void onlyASnapshotWithACorrectChecksumPasses() throws Exception {
    Path file = directory.resolve("backup");
    assertThat(run("snapshot", "status", file.toString())).isEqualTo(1);
    assertThat(printed()).contains("no such file");

    byte[] pages = new byte[8192];
    Files.write(file, pages);
    assertThat(run("snapshot", "status", file.toString())).isEqualTo(1);
    assertThat(printed()).contains("no sha256 checksum");

    Files.write(file, MessageDigest.getInstance("SHA-256").digest(pages), StandardOpenOption.APPEND);
    assertThat(run("--write-out=table", "snapshot", "status", file.toString())).isZero();

    Files.write(file, new byte[] {1}, StandardOpenOption.WRITE);
    assertThat(run("snapshot", "status", file.toString())).isEqualTo(1);
    assertThat(printed()).contains("is damaged");
  }

  @Test
  void aRestorePrintsTheHelpAsEtcdDoesAndNamesEtcdutl() {
    assertThat(run("snapshot", "restore", "backup")).isZero();
    assertThat(printed()).contains("etcdutl snapshot");
  }

  @Test
  void saveIsStillTheOnlyListedCommandAndKeepsItsAbbreviation() {
    assertThat(run("snapshot")).isZero();
    assertThat(printed()).contains("save").doesNotContain("status");
    assertThat(run("snapshot", "s", "--help")).isZero();
    assertThat(printed()).contains("etcdctl snapshot save <filename>");
  }
}

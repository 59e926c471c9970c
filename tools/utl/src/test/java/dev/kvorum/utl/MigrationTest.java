package dev.kvorum.utl;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MigrationTest {
  @TempDir
  private Path directory;

  private Path data;

  @BeforeEach
  void make() throws Exception {
    data = directory.resolve("data");
    Run.of("snapshot", "restore", SavedDb.write(directory.resolve("saved.db"), 3), "--data-dir", data);
  }

  private Run migrate(String... words) {
    Object[] all = new Object[3 + words.length];
    System.arraycopy(new Object[] {"migrate", "--data-dir", data}, 0, all, 0, 3);
    System.arraycopy(words, 0, all, 3, words.length);
    return Run.of(all);
  }

  private String version() {
    return Run.of("snapshot", "status", data.resolve("member/snap/db")).out().replaceFirst("(?s).*, (.*)\n", "$1");
  }

  @Test
  void aDatabaseGoesUpAndDownOneVersionAfterTheOther() {
    assertThat(version()).as("3.5 has no word for it").isEmpty();
    assertThat(migrate("--target-version=3.7").status()).isZero();
    assertThat(version()).isEqualTo("3.7.0");
    assertThat(migrate("--target-version=3.6").status()).isZero();
    assertThat(version()).isEqualTo("3.6.0");
    assertThat(migrate("--target-version=3.5").status()).isZero();
    assertThat(version()).isEmpty();
  }

  @Test
  void whereThereIsNoWayForceWritesTheVersionDown() {
    assertThat(migrate("--target-version=3.8"))
        .isEqualTo(new Run(1, "", "Error: cannot create migration plan: version \"3.8.0\" is not supported\n"));
    assertThat(migrate("--target-version=3.8", "--force").status()).isZero();
    assertThat(version()).isEqualTo("3.8.0");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "3   | wrong target version format, expected \"X.Y\", got \"3\"",
        "3.x | failed to parse target version: strconv.ParseInt: parsing \"x\": invalid syntax",
        ".5  | failed to parse target version: strconv.ParseInt: parsing \"\": invalid syntax",
        "3.4 | target version \"3.4\" not supported. Minimal \"3.5\""
      })
  void whatIsNoVersionIsRefused(String version, String why) {
    assertThat(migrate("--target-version", version)).isEqualTo(new Run(128, "", "Error: " + why + "\n"));
  }
}

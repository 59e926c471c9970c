package dev.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The values of the flags that etcd does not have.
class OwnFlagsTest {
  private static final String BACKUP = "file:backup-url: file:///b\\n";

  @TempDir Path directory;

  private static TypedInput input(String typed) {
    return new TypedInput(List.of(typed.split(" & ", -1)));
  }

  @ParameterizedTest(name = "{1}")
  @CsvSource({
    "backup-retention: 168h0m0s,          --backup-url=file:///b & --backup-retention=7d",
    "backup-retention: 168h0m0s,          --backup-url=file:///b & ETCD_BACKUP_RETENTION=\"1w\"\\r",
    "backup-retention: 168h0m0s,          " + BACKUP + "backup-retention: 7 days",
    "backup-retention: 0s,                " + BACKUP + "backup-retention: 0",
    "backup-interval: 500ms,              " + BACKUP + "backup-interval: 500ms",
    "backup-buffer-bytes: 536870912,      " + BACKUP + "backup-buffer-bytes: 512Mi",
    "backup-buffer-bytes: 1000000,        " + BACKUP + "backup-buffer-bytes: 1e6",
    "scrub-bytes-per-second: 16,          --scrub-bytes-per-second=0x10",
    "self-heal-defrag-min-bytes: 1048576, --self-heal & --self-heal-defrag-min-bytes=1MB",
    "hash-compare-interval: 24h0m0s,      --hash-compare-interval=1d"
  })
  void theUsualSpellingsAreTaken(String setting, String typed) throws IOException {
    assertThat(input(typed).settings(directory)).contains(setting);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    BACKUP + "backup-retention: 168,                          the number has no unit",
    BACKUP + "backup-interval: 999999999,                     the number has no unit",
    "file:warm-up-timeout: 5,                                 the number has no unit",
    "--backup-retention=168 & --backup-url=file:///b,         the number has no unit",
    "ETCD_BACKUP_URL=file:///b & ETCD_BACKUP_INTERVAL=hourly, 12h or 7d",
    "--backup-url=file:///b & --backup-retention=1y,          no fixed length",
    "--backup-url=file:///b & --backup-buffer-bytes=64,       must be at least 65536",
    "--self-heal & --self-heal-defrag-percent=0,              must be from 1 to 100",
    "--scrub-bytes-per-second=fast,                           a size such as",
    "--grpc-keepalive-interval=1d,                            write 24h",
    "--backup-url=file:///b & --backup-interval=1s & ETCD_BACKUP_INTERVAL=2s, conflicting environment variable"
  })
  void aBadValueIsRefusedWithTheCause(String typed, String cause) throws IOException {
    assertThat(input(typed).read(directory)).isNotInstanceOf(StartRequest.Serve.class).asString().contains(cause);
  }

  @Test
  void aLargeBareNumberCountsNanosecondsWithAWarning() throws IOException {
    StartRequest.Serve serve = (StartRequest.Serve) input(BACKUP + "backup-retention: 3600000000000").read(directory);

    assertThat(serve.config().backup().retentionNanos()).isEqualTo(3_600_000_000_000L);
    assertThat(serve.notes()).anyMatch(note -> note.level() == Note.Level.WARN && note.fields().contains("1h0m0s"));
  }

  @Test
  void noSettingOfAFeatureThatIsOffStopsAStart() throws IOException {
    for (Flag flag : FlagTable.SERVER.all()) {
      if (!flag.name().matches("(backup|self-heal)-(?!url).*")) {
        continue;
      }
      for (String value : List.of("5", "-1", "hourly", "[1]")) {
        String word = "--" + flag.name() + "=" + value;
        String variable = flag.variable() + "=" + value;
        for (String typed : List.of(word, variable, word + " & " + variable, "file:" + flag.name() + ": " + value)) {
          assertThat(input(typed).read(directory))
              .as(typed)
              .isInstanceOf(StartRequest.Serve.class)
              .asString()
              .contains("its feature is off");
        }
      }
    }
  }
}

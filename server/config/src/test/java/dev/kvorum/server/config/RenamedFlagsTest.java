package dev.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.server.config.RenamedFlags.Renamed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `interop/go/abuse` compares the table with the flags of etcd 3.6.
class RenamedFlagsTest {
  @TempDir Path directory;

  private static TypedInput input(String words) {
    return new TypedInput(List.of(words.split(" \\+ ")));
  }

  private static Flag flag(String name) {
    return Objects.requireNonNull(FlagTable.SERVER.find(name));
  }

  @Test
  void eachOldNameHasTheEffectOfItsReplacementInEverySourceAndIsWarnedOf() throws IOException {
    for (Renamed old : RenamedFlags.ALL) {
      Flag flag = flag(old.name());
      // Persisting checkpoints is refused without checkpoints.
      String value =
          switch (flag.type()) {
            case BOOL -> String.valueOf(!old.name().endsWith("-persist"));
            case DURATION -> "7s";
            default -> "7";
          };
      String today = "--" + old.replacement() + "=" + (old.gate() == null ? "" : old.gate() + "=") + value;
      List<String> expected = input(today).settings(directory);
      for (String typed : List.of("--" + old.name() + "=", flag.variable() + "=", "file:" + old.yamlKey() + ": ")) {
        assertThat(input(typed + value).settings(directory)).as(typed).containsAll(expected);
        assertThat(((StartRequest.Serve) input(typed + value).read(directory)).notes())
            .as(typed)
            .filteredOn(note -> note.message().contains("deprecated name"))
            .extracting(Note::level)
            .containsExactly(Note.Level.WARN);
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          corrupt-check-time: 60000000000 | --experimental-corrupt-check-time=1m + --corrupt-check-time=60s
          feature-gates: InitialCorruptCheck=true \
              | --experimental-initial-corrupt-check + --feature-gates=InitialCorruptCheck=true
          feature-gates: "AllAlpha=true,InitialCorruptCheck=false" \
              | --experimental-initial-corrupt-check=false + --feature-gates=AllAlpha=true
          feature-gates: "LeaseCheckpoint=true,LeaseCheckpointPersist=true" \
              | --experimental-enable-lease-checkpoint-persist + ETCD_EXPERIMENTAL_ENABLE_LEASE_CHECKPOINT=true
          """)
  void oldAndNewNamesThatAgreeAreTaken(String setting, String words) throws IOException {
    assertThat(input(words).settings(directory)).contains(setting);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --experimental-memory-mlock + --memory-mlock=false | --experimental-memory-mlock | --memory-mlock
          ETCD_EXPERIMENTAL_MEMORY_MLOCK=0 + --memory-mlock  | ETCD_EXPERIMENTAL_MEMORY_MLOCK | --memory-mlock
          file:experimental-memory-mlock: true\\nmemory-mlock: false \
              | experimental-memory-mlock in line 1 | memory-mlock in line 2
          --experimental-initial-corrupt-check + ETCD_FEATURE_GATES=InitialCorruptCheck=false \
              | --experimental-initial-corrupt-check | InitialCorruptCheck of ETCD_FEATURE_GATES
          """)
  void oldAndNewNamesWithDifferentValuesAreRefused(String words, String old, String today) throws IOException {
    StartRequest.Refused refused = (StartRequest.Refused) input(words).read(directory);
    assertThat(refused.exitCode()).isOne();
    assertThat(refused.notes().getLast().fields())
        .contains(old + " is the old name of " + today + ", and the two have different values", "remove " + old);
  }

  @Test
  void aFlagWithoutAReplacementIsRefused() throws IOException {
    assertThat(input("--experimental-enable-v2v3=/v2").read(directory))
        .isEqualTo(
            new StartRequest.BadUsage(
                "flag provided but not defined: -experimental-enable-v2v3\ngone since etcd 3.6, with the v2 API"));
  }
}

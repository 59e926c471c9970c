package dev.kvorum.utl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoreTest {
  private static final String[] NONE = {};

  @TempDir
  private Path directory;

  private Path saved;

  @BeforeEach
  void save() throws Exception {
    saved = SavedDb.write(directory.resolve("saved.db"), 5);
  }

  private Run restore(Path file, String... flags) {
    Object[] words = {"snapshot", "restore", file, "--data-dir", directory.resolve("made/member0")};
    return Run.of(Stream.concat(Arrays.stream(words), Arrays.stream(flags)).toArray());
  }

  private Path made(String file) {
    return directory.resolve("made/member0").resolve(file);
  }

  private List<String> left() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void aRestoredMemberHoldsWhatWasSaved() {
    String hash = Run.of("hashkv", saved).out();
    assertThat(restore(saved)).isEqualTo(new Run(0, "", ""));
    assertThat(Run.of("hashkv", made("member/snap/db")).out()).isEqualTo(hash).endsWith(", 6, -1\n");
    assertThat(made("member/wal/0000000000000000-0000000000000000.wal")).exists();
    assertThat(made("member/snap/0000000000000001-0000000000000001.snap")).exists();
  }

  @Test
  void itGoesOnAtAHigherRevisionWithAllOlderOnesCompacted() {
    assertThat(restore(saved, "--bump-revision=1000", "--mark-compacted").status()).isZero();
    assertThat(Run.of("hashkv", made("member/snap/db")).out()).endsWith(", 1006, 1006\n");
    assertThat(Run.of("hashkv", made("member/snap/db"), "--rev=6").err())
        .isEqualTo("Error: mvcc: required revision has been compacted\n");
  }

  @Test
  void onlyTheTwoTogetherMakeSense() {
    for (String flag : List.of("--bump-revision=5", "--mark-compacted")) {
      assertThat(restore(saved, flag))
          .isEqualTo(new Run(128, "", "Error: --mark-compacted required if --revision-bump > 0\n"));
    }
    assertThat(restore(saved, "--bump-revision=9223372036854775807", "--mark-compacted").err())
        .contains("beyond the last revision");
  }

  @Test
  void aDamagedSnapshotIsRefusedAndLeavesNothingBehind() throws IOException {
    byte[] bytes = Files.readAllBytes(saved);
    bytes[5000] ^= 1;
    assertRefused(bytes, "expected sha256 [", NONE);
    assertRefused(Arrays.copyOf(bytes, 9000), "snapshot missing hash but --skip-hash-check=false\n", NONE);
    String place = " (" + directory.resolve("damaged.db") + " at offset 9000)\n";
    assertRefused(Arrays.copyOf(bytes, 9000), "file ends before its last page" + place, "--skip-hash-check");
    assertRefused(Arrays.copyOf(bytes, 10), "seek ", NONE);
    assertRefused(new byte[16384], "invalid database\n", "--skip-hash-check");
  }

  private void assertRefused(byte[] bytes, String why, String... flags) throws IOException {
    Path damaged = Files.write(directory.resolve("damaged.db"), bytes);
    Run run = restore(damaged, flags);
    assertThat(run.err()).startsWith("Error: " + why);
    assertThat(run.status()).isEqualTo(1);
    assertThat(left()).containsExactly("damaged.db", "saved.db");
  }

  @Test
  void whatIsThereIsNotTouched() throws IOException {
    Files.createDirectories(made("member"));
    assertThat(restore(saved).err())
        .isEqualTo("Error: data-dir \"" + directory.resolve("made/member0") + "\" not empty or could not be read\n");
    assertThat(left()).containsExactly("made", "saved.db");
  }

  @Test
  void theLogMayLieElsewhereWhereNothingIsYet() throws IOException {
    Path log = directory.resolve("log");
    assertThat(restore(saved, "--wal-dir=" + log).status()).isZero();
    assertThat(log.resolve("0000000000000000-0000000000000000.wal")).exists();
    assertThat(made("member/wal")).doesNotExist();
    Run again = Run.of("snapshot", "restore", saved, "--data-dir", directory.resolve("other"), "--wal-dir", log);
    assertThat(again.err()).isEqualTo("Error: wal-dir \"" + log + "\" exists\n");
    assertThat(left()).containsExactly("log", "made", "saved.db");
  }

  @Test
  void whatAKilledRestoreLeftIsNoHindrance() throws IOException {
    Files.createDirectories(made("member.restoring/snap"));
    Files.createFile(made("member.restoring/snap/db"));
    assertThat(restore(saved).status()).isZero();
    assertThat(made("member.restoring")).doesNotExist();
  }

  @Test
  void theClusterMustFitTheMember() throws IOException {
    assertThat(restore(saved, "--name=x").err())
        .isEqualTo("Error: couldn't find local name \"x\" in the initial cluster configuration\n");
    assertThat(restore(saved, "--initial-cluster=default=1.2.3.4:1").err())
        .isEqualTo("Error: parse \"1.2.3.4:1\": first path segment in URL cannot contain colon\n");
    assertThat(left()).containsExactly("saved.db");
  }

  @Test
  void lookingChangesNothing() throws IOException {
    byte[] before = Files.readAllBytes(saved);
    assertThat(Run.of("hashkv", saved).status()).isZero();
    assertThat(Run.of("snapshot", "status", saved, "-w", "fields").out())
        .contains("\"Revision\" : 6\n", "\"Keys\" : 5\n", "\"Size\" : " + (before.length - 32) + "\n");
    assertThat(Files.readAllBytes(saved)).isEqualTo(before);
  }
}

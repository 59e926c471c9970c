package dev.kvorum.utl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotStatusTest {
  @TempDir private Path directory;
  private Path saved;
  private byte[] bytes;

  @BeforeEach
  void save() throws Exception {
    saved = SavedDb.write(directory.resolve("saved.db"), 5);
    bytes = Files.readAllBytes(saved);
  }

  private Run restore() {
    return Run.of("snapshot", "restore", saved, "--data-dir", directory.resolve("data"));
  }

  private void assertRefusedAsByRestore(byte[] content) throws IOException {
    Files.write(saved, content);
    Run status = Run.of("snapshot", "status", saved);
    assertThat(status.status()).isEqualTo(1);
    assertThat(status).isEqualTo(restore());
    assertThat(Run.of("snapshot", "status", saved, "--skip-hash-check").out()).contains(", 6, 5, ");
  }

  @Test
  void aChangedValueIsRefused() throws IOException {
    bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("value")] ^= 1;
    assertRefusedAsByRestore(bytes);
  }

  @ParameterizedTest
  @ValueSource(ints = {-32, -1, 1})
  void aSnapshotOfAnotherLengthIsRefused(int difference) throws IOException {
    assertRefusedAsByRestore(Arrays.copyOf(bytes, bytes.length + difference));
  }

  @Test
  void aMembersDatabaseAndItsCopyAreShown() throws IOException {
    assertThat(restore().status()).isZero();
    Path db = directory.resolve("data/member/snap/db");
    Run status = Run.of("snapshot", "status", db);
    assertThat(status.status()).isZero();
    assertThat(status.out()).contains(", 6, 5, ");
    assertThat(Run.of("snapshot", "status", Files.copy(db, directory.resolve("copy.db")))).isEqualTo(status);
  }

  @Test
  void aDatabaseThatAMemberReceivedFromItsLeaderIsShown() throws IOException {
    Path db = Files.write(directory.resolve("000000000000002a.snap.db"), Arrays.copyOf(bytes, bytes.length - 32));
    assertThat(Run.of("snapshot", "status", db)).isEqualTo(Run.of("snapshot", "status", saved));
  }
}

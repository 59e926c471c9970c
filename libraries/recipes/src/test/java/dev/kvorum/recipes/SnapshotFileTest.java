package dev.kvorum.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFileTest {
  private static final List<KeyRange> RANGES = List.of(KeyRange.prefix("s/"), KeyRange.of("empty"));
  private static final KeyValue FIRST = new KeyValue(Bytes.of("s/a/1"), Bytes.of((byte) 0xff), 1, 2, 3, 4);
  private static final KeyValue SECOND = new KeyValue(Bytes.of("s/b/1"), Bytes.EMPTY, 5, 6, 7, 0);

  private final List<String> warnings = new ArrayList<>();

  @TempDir Path directory;

  private Path save() {
    Path path = directory.resolve("new directory/cache");
    try (SnapshotFile file = SnapshotFile.open(path, "east", warnings::add)) {
      file.save(RANGES, Snapshot.of(9, List.of(FIRST, SECOND)));
    }
    return path;
  }

  private Optional<SnapshotFile.Saved> read(Path path, String source, List<KeyRange> ranges) {
    return SnapshotFile.open(path, source, warnings::add).read(ranges);
  }

  @Test
  void theOwnerAloneReadsTheRangesAndTheirParts() throws Exception {
    Path path = save();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path))).isEqualTo("rw-------");
    assertThat(directory.resolve("new directory").toFile().list()).containsExactly("cache");
    SnapshotFile.Saved saved = read(path, "east", RANGES).orElseThrow();
    assertThat(saved.snapshot()).containsExactly(FIRST, SECOND);
    assertThat(saved.snapshot().revision()).isEqualTo(9);
    assertThat(saved.toString()).contains(path.toString(), "0h 0m").endsWith("ago");
    assertThat(read(path, "east", List.of(KeyRange.prefix("s/b/"))).orElseThrow().snapshot()).containsExactly(SECOND);
    assertThat(read(path, "east", List.of(KeyRange.prefix("s")))).isEmpty();
    assertThat(read(path, "east", List.of(KeyRange.from("s/a")))).isEmpty();
    assertThat(warnings).isEmpty();
  }

  @Test
  void aFileThatIsCutOrChangedAnywhereIsIgnoredAndReplaced() throws Exception {
    Path path = save();
    byte[] whole = Files.readAllBytes(path);
    for (int i = 0; i < whole.length; i++) {
      byte[] changed = whole.clone();
      changed[i] ^= (byte) (i % 2 == 0 ? 0x80 : 0x7f);
      for (byte[] content : List.of(Arrays.copyOf(whole, i), changed)) {
        assertThat(read(Files.write(path, content), "east", RANGES)).isEmpty();
      }
    }
    assertThat(warnings).hasSize(2 * whole.length).allMatch(warning -> warning.contains("damaged"));
    assertThat(read(save(), "east", RANGES)).isPresent();
  }

  @Test
  void theFileOfAnotherClusterIsIgnored() {
    assertThat(read(save(), "west", RANGES)).isEmpty();
    assertThat(warnings).singleElement().asString().contains("from east, and not from west");
  }

  @Test
  void aDirectoryIsNotReplaced() {
    try (SnapshotFile file = SnapshotFile.open(directory, "east", warnings::add)) {
      file.save(RANGES, Snapshot.EMPTY);
    }
    assertThat(directory).isEmptyDirectory();
    assertThat(warnings).singleElement().asString().contains("not a regular file");
  }
}

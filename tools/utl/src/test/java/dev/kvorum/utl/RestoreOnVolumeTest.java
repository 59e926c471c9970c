package dev.kvorum.utl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A restore keeps the directories that exist, because each of them may be a mount point.
class RestoreOnVolumeTest {
  private static final String SEGMENT = "0000000000000000-0000000000000000.wal";

  @TempDir private Path directory;

  private Run restore(String walDir, String... more) throws Exception {
    Path saved = SavedDb.write(directory.resolve("saved.db"), 1);
    List<Object> words = new ArrayList<>(List.of("snapshot", "restore", saved, "--data-dir", directory.resolve("d")));
    words.add("--wal-dir=" + directory.resolve(walDir));
    words.addAll(List.of(more));
    return Run.of(words.toArray());
  }

  private List<String> tree() throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.map(path -> directory.relativize(path).toString()).filter(name -> !name.equals("saved.db")).toList();
    }
  }

  private static Object inode(Path path) throws IOException {
    return Files.getAttribute(path, "unix:ino");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "an ext4 volume for the data, d, lost+found, d/member/wal",
    "an ext4 volume for member, d/member, lost+found, d/member/wal",
    "an ext4 volume for the WAL, w, lost+found, w",
    "an empty volume for the WAL, w, '', w",
    "a WAL volume inside of member, d/member/wal, '', d/member/wal",
    "a WAL volume beside member, d/wal, lost+found, d/wal",
    "the draft of a killed restore in a WAL volume, w, .restoring/old, w"
  })
  void aRestoreFillsAnUnusedVolume(String what, String root, String content, String walDir) throws Exception {
    Path volume = directory.resolve(root);
    Files.createDirectories(volume.resolve(content));
    Object before = inode(volume);
    assertThat(restore(walDir)).isEqualTo(new Run(0, "", ""));
    assertThat(inode(volume)).isEqualTo(before);
    assertThat(tree()).contains(walDir + "/" + SEGMENT, "d/member/snap/db").noneMatch(name -> name.contains(".rest"));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "d/notes, w, data-dir",
    "d/lost+found, w, data-dir",
    "d/member/wal/" + SEGMENT + ", d/member/wal, data-dir",
    "d/member/snap/db, w, data-dir",
    "w/" + SEGMENT + ", w, wal-dir"
  })
  void aVolumeWithAFileIsRefused(String file, String walDir, String flag) throws Exception {
    Files.createDirectories(directory.resolve(file).getParent());
    Files.createFile(directory.resolve(file));
    List<String> before = tree();
    assertThat(restore(walDir).err()).startsWith("Error: " + flag);
    assertThat(tree()).containsExactlyInAnyOrderElementsOf(before);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({"d, d/member/wal", "d/member, d/member/wal", "w, w"})
  void aFailedRestoreLeavesAVolumeAsItWas(String root, String walDir) throws Exception {
    Files.createDirectories(directory.resolve(root).resolve("lost+found"));
    List<String> before = tree();
    assertThat(restore(walDir, "--bump-revision=" + Long.MAX_VALUE, "--mark-compacted").err()).contains("beyond");
    assertThat(tree()).containsExactlyInAnyOrderElementsOf(before);
  }
}

package dev.kvorum.env.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.WindowsDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The disk for Windows, on this system's files. The package `platforms` of the Go tests runs it under Wine.
class WindowsDiskTest extends DiskContract {
  WindowsDiskTest() {
    super(new WindowsDisk());
  }

  @Test
  void anOpenFileIsReplacedAndKeepsItsContent() throws Exception {
    Path db = Files.writeString(directory.resolve("db"), "1");
    try (DiskFile first = disk.open(db, Disk.OpenMode.WRITE)) {
      for (String content : List.of("22", "333")) {
        disk.rename(Files.writeString(directory.resolve("db.tmp"), content), db);
        try (DiskFile next = disk.open(db, Disk.OpenMode.WRITE)) {
          assertThat(next.size()).isEqualTo(content.length());
        }
      }
      assertThat(first.size()).isOne();
      assertThat(disk.list(directory)).containsExactly("db");
    }
  }

  @Test
  void aKillBetweenTheTwoStepsOfAReplacementLeavesTheOldFile() throws Exception {
    Files.writeString(directory.resolve("db.replaced"), "old");
    assertThat(disk.exists(directory.resolve("db"))).isTrue();
    assertThat(directory.resolve("db")).hasContent("old");
    assertThat(disk.list(directory)).containsExactly("db");
  }

  @Test
  void aKillAfterTheSecondStepLeavesTheNewFile() throws Exception {
    Files.writeString(directory.resolve("db.replaced"), "old");
    disk.open(Files.writeString(directory.resolve("db"), "new"), Disk.OpenMode.READ).close();
    assertThat(directory.resolve("db")).hasContent("new");
    assertThat(disk.list(directory)).containsExactly("db");
  }

  @Test
  void aFailedReplacementLeavesTheOldFile() throws Exception {
    Path db = Files.writeString(directory.resolve("db"), "old");
    try (DiskFile open = disk.open(db, Disk.OpenMode.WRITE)) {
      assertThatIOException().isThrownBy(() -> disk.rename(directory.resolve("missing"), open.path()));
      assertThat(db).hasContent("old");
    }
  }
}

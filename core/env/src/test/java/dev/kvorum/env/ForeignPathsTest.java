package dev.kvorum.env;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A zip file system has no Unix attributes, as Windows has none, and its paths are not those of this platform.
class ForeignPathsTest {
  @TempDir Path directory;

  private FileSystem foreign() throws IOException {
    return FileSystems.newFileSystem(directory.resolve("foreign.zip"), Map.of("create", "true"));
  }

  @Test
  void aDataDirectoryOnDiskIsRefused() throws IOException {
    try (FileSystem foreign = foreign()) {
      assertThatThrownBy(() -> Disks.requirePosix(foreign))
          .isInstanceOf(UnsupportedOperationException.class)
          .hasMessageContainingAll("Windows", "in memory");
    }
  }

  @Test
  void theMemoryDiskWorksWithItsPaths() throws IOException {
    try (FileSystem foreign = foreign()) {
      Disk disk = new MemoryDisk();
      Path building = foreign.getPath("/data/member/wal.tmp");
      disk.createDirectories(building);
      disk.open(building.resolve("0.wal"), Disk.OpenMode.CREATE_NEW).close();
      disk.rename(building, building.resolveSibling("wal"));
      disk.syncNames(building);
      assertThat(disk.list(foreign.getPath("data/member/wal"))).containsExactly("0.wal");
    }
  }
}

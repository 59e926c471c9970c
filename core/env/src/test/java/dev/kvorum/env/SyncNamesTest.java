package dev.kvorum.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// `/proc` is a mount point on every Linux.
class SyncNamesTest {
  private final List<String> synced = new ArrayList<>();
  private final Disk disk =
      new LocalDisk() {
        @Override
        public DiskFile open(Path file, OpenMode mode) {
          throw new UnsupportedOperationException();
        }

        @Override
        public void syncDirectory(Path directory) {
          synced.add(directory.toString());
        }
      };

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc as a mount point")
  void allDirectoriesOfTheVolumeAreSyncedAndNoneAboveIt() throws IOException {
    disk.syncNames(Path.of("/proc/self/fd/new"));
    assertThat(synced).containsExactly("/proc/self/fd", "/proc/self", "/proc");
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc as a mount point")
  void theNameOfAMountPointIsNotSynced() throws IOException {
    disk.syncNames(Path.of("/proc"));
    assertThat(synced).isEmpty();
  }

  @Test
  void withoutAMountPointTheRootIsSyncedToo() throws IOException {
    disk.syncNames(Path.of("/not-a-volume/new"));
    assertThat(synced).containsExactly("/not-a-volume", "/");
  }
}

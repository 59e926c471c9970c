package dev.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.env.Disk;
import dev.kvorum.env.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class UnfinishedRestoreTest {
  @Test
  void noEmptyMemberStartsBesideTheDraftOfARestore() throws IOException {
    Disk disk = new MemoryDisk();
    Path data = Path.of("/data");
    disk.createDirectories(data.resolve("member.restoring"));

    assertThatThrownBy(() -> DataDirectory.inspect(disk, data)).hasMessageContaining("is an unfinished restore");
    disk.createDirectories(data.resolve("member"));
    assertThat(DataDirectory.inspect(disk, data).initialized()).isTrue();
  }
}

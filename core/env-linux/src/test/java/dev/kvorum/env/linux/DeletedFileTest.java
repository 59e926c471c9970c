package dev.kvorum.env.linux;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.testing.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs the system calls of Linux")
class DeletedFileTest {
  @TempDir Path directory;

  /// The lock shows when the descriptor and the mapping are both gone. A second name keeps the file within reach.
  @Test
  void aLargeDeletedFileStaysReadableUntilItsMappingIsClosedAndIsThenReleased() throws IOException {
    Disk disk = new LinuxDisk();
    DiskFile file = disk.open(directory.resolve("db"), Disk.OpenMode.CREATE);
    file.write(ByteBuffer.wrap(new byte[] {7}), 100 << 20);
    assertThat(file.tryFlock(true)).isTrue();
    DiskFile.Mapping mapping = file.map(file.size());
    Path link = Files.createLink(directory.resolve("link"), file.path());
    disk.delete(file.path());
    file.markDeleted();
    file.close();
    assertThat(mapping.getByte(100 << 20)).isEqualTo((byte) 7);
    mapping.close();
    try (DiskFile again = disk.open(link, Disk.OpenMode.WRITE)) {
      Await.until("the close", () -> again.tryFlock(true));
    }
  }
}

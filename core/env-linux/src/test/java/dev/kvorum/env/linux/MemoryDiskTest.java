package dev.kvorum.env.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.MemoryDisk;
import java.io.EOFException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class MemoryDiskTest extends DiskContract {
  MemoryDiskTest() {
    super(new MemoryDisk());
  }

  /// Each length is larger than the heap of the tests.
  @Test
  void reservedSpaceMapsAndZerosTakeNoMemory() throws Exception {
    try (DiskFile file = disk.open(directory.resolve("f"), Disk.OpenMode.CREATE);
        DiskFile.Mapping map = file.map(1L << 46)) {
      file.allocate(1L << 40);
      file.write(ByteBuffer.allocate(100_000), 12_345);
      assertThat(file.writtenSize()).isZero();
      file.write(bytes("x"), 3L << 30);
      assertThat(map.getByte(3L << 30)).isEqualTo((byte) 'x');
      assertThat(map.getLong(1L << 39)).isZero();
      assertThatThrownBy(() -> map.getLong(1L << 40)).hasCauseInstanceOf(EOFException.class);
    }
    assertThat(directory).isEmptyDirectory();
  }
}

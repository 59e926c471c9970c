package dev.kvorum.fuzz;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// The disks in memory that the targets use, and access to their files as whole arrays.
final class FuzzDisk {
  private FuzzDisk() {}

  /// A disk with the directory `/fuzz`.
  static MemoryDisk create() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    disk.createDirectories(Path.of("/fuzz"));
    return disk;
  }

  /// Replaces the file, and creates its directory if necessary.
  static void write(MemoryDisk disk, Path path, byte[] bytes) {
    try {
      disk.createDirectories(path.resolve(".."));
      disk.delete(path);
      try (DiskFile file = disk.open(path, Disk.OpenMode.CREATE_NEW)) {
        file.write(ByteBuffer.wrap(bytes), 0);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static byte[] read(MemoryDisk disk, Path path) {
    try (DiskFile file = disk.open(path, Disk.OpenMode.READ)) {
      ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
      file.readFully(bytes, 0);
      return bytes.array();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package dev.kvorum.member.bootstrap;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/// A small file that ends with its CRC-32C, and is replaced as a whole.
public record CheckedFile(Disk disk, Path path) {
  private static final int BYTES_MAX = 1 << 20;

  /// @throws CorruptionException if the checksum does not match
  public byte[] read() throws IOException {
    try (DiskFile file = disk.open(path, Disk.OpenMode.READ)) {
      if (file.size() >= Integer.BYTES && file.size() <= BYTES_MAX) {
        ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
        file.readFully(bytes, 0);
        byte[] content = Arrays.copyOf(bytes.array(), bytes.capacity() - Integer.BYTES);
        if (bytes.getInt(content.length) == Bytes.crc32c(content)) {
          return content;
        }
      }
    }
    throw new CorruptionException(path, 0, "the file does not match its checksum");
  }

  /// Durable on return, if the name of the directory is.
  public void write(byte[] content) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(content.length + Integer.BYTES);
    Path temporary = path.resolveSibling(path.getFileName() + ".tmp");
    disk.delete(temporary);
    try (DiskFile file = disk.open(temporary, Disk.OpenMode.CREATE_NEW)) {
      file.write(bytes.put(content).putInt(Bytes.crc32c(content)).flip(), 0);
      file.sync();
    }
    disk.rename(temporary, path);
    disk.syncName(path);
  }
}

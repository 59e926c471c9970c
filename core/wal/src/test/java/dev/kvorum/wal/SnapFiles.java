package dev.kvorum.wal;

import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.raft.Snapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// Reads the `.snap` files that a member writes only for etcd.
final class SnapFiles {
  private SnapFiles() {}

  /// Reads one `.snap` file. @throws CorruptionException when it is not one
  static Snapshot read(Disk disk, Path path) throws IOException {
    byte[] content = readAll(disk, path);
    int crc = 0;
    Bytes data = Bytes.EMPTY;
    try {
      ProtoReader in = new ProtoReader(content);
      for (int field = in.next(); field != 0; field = in.next()) {
        switch (field) {
          case 1 -> crc = in.enumNumber();
          case 2 -> data = Bytes.wrap(in.bytes());
          default -> in.skip();
        }
      }
      if (data.isEmpty() || crc == 0) {
        throw new CorruptionException(path, 0, "snap: empty snapshot");
      }
      if (Bytes.crc32c(data.array()) != crc) {
        throw new CorruptionException(path, 0, "snap: crc mismatch");
      }
      return RaftCodec.decodeSnapshot(data.array());
    } catch (WireFormatException e) {
      throw new CorruptionException(path, 0, "snap: " + e.getMessage());
    }
  }

  private static byte[] readAll(Disk disk, Path path) throws IOException {
    try (DiskFile file = disk.open(path, Disk.OpenMode.READ)) {
      byte[] content = new byte[Math.toIntExact(file.size())];
      file.readFully(ByteBuffer.wrap(content), 0);
      return content;
    }
  }
}

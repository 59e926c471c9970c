package dev.kvorum.ctl;

import dev.kvorum.client.Bytes;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/// Numbers and byte strings that are written once and then read in order. A large spool goes to a temporary file,
/// which is unlinked at once and so never outlives the process.
final class Spool implements AutoCloseable {
  private static final int MEMORY_BYTES_MAX = 4 << 20;

  private final Path directory;
  private final ByteArrayOutputStream tail = new ByteArrayOutputStream();
  private final DataOutputStream out = new DataOutputStream(tail);
  private @Nullable FileChannel file;

  Spool(Path directory) {
    this.directory = directory;
  }

  Spool add(long number) throws IOException {
    out.writeLong(number);
    return this;
  }

  Spool add(Bytes bytes) throws IOException {
    out.writeInt(bytes.size());
    out.write(bytes.toByteArray());
    if (tail.size() >= MEMORY_BYTES_MAX) {
      moveTailToFile();
    }
    return this;
  }

  private void moveTailToFile() throws IOException {
    try {
      if (file == null) {
        Path path = Files.createTempFile(directory, "etcdctl-", ".spool");
        file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
        Files.delete(path);
      }
      tail.writeTo(Channels.newOutputStream(file));
      tail.reset();
    } catch (IOException e) {
      throw UndoCommands.temporaryFileFailure(e);
    }
  }

  /// Call it after the last `add`. Each call starts at the beginning, and makes earlier streams unusable.
  DataInputStream read() throws IOException {
    InputStream rest = new ByteArrayInputStream(tail.toByteArray());
    if (file == null) {
      return new DataInputStream(rest);
    }
    InputStream head =
        new BufferedInputStream(Channels.newInputStream(file.position(0))) {
          @Override
          public void close() {
            // SequenceInputStream would close the file at its end
          }
        };
    return new DataInputStream(new SequenceInputStream(head, rest));
  }

  static Bytes readBytes(DataInputStream in) throws IOException {
    return Bytes.of(in.readNBytes(in.readInt()));
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}

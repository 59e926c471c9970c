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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The writes that `revert` has shown. They are stored, because the server may compact their source while the user
/// reads the plan. A large plan goes to a temporary file, which is unlinked at once and so never outlives the process.
final class RevertPlan implements AutoCloseable {
  private static final int MEMORY_BYTES_MAX = 4 << 20;

  private final Path directory;
  private final ByteArrayOutputStream tail = new ByteArrayOutputStream();
  private final DataOutputStream out = new DataOutputStream(tail);
  private @Nullable FileChannel file;
  private long size;

  /// @param modRevision which the key must still have; 0 if the key must still be absent
  record Write(Bytes key, long modRevision, boolean isDeletion, Bytes value, long lease) {}

  RevertPlan(Path directory) {
    this.directory = directory;
  }

  long size() {
    return size;
  }

  void add(Write write) throws IOException {
    writeBytes(write.key());
    out.writeLong(write.modRevision());
    out.writeBoolean(write.isDeletion());
    writeBytes(write.value());
    out.writeLong(write.lease());
    size++;
    if (tail.size() >= MEMORY_BYTES_MAX) {
      moveTailToFile();
    }
  }

  private void moveTailToFile() throws IOException {
    try {
      if (file == null) {
        Path path = Files.createTempFile(directory, "etcdctl-", ".plan");
        file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
        Files.delete(path);
      }
      tail.writeTo(Channels.newOutputStream(file));
      tail.reset();
    } catch (IOException e) {
      throw UndoCommands.temporaryFileFailure(e);
    }
  }

  /// Call it once, after the last [#add].
  void forEach(Consumer<Write> visitor) throws IOException {
    InputStream head = file == null ? InputStream.nullInputStream() : Channels.newInputStream(file.position(0));
    InputStream all = new SequenceInputStream(head, new ByteArrayInputStream(tail.toByteArray()));
    DataInputStream in = new DataInputStream(new BufferedInputStream(all));
    for (long i = 0; i < size; i++) {
      visitor.accept(new Write(readBytes(in), in.readLong(), in.readBoolean(), readBytes(in), in.readLong()));
    }
  }

  private void writeBytes(Bytes bytes) throws IOException {
    out.writeInt(bytes.size());
    out.write(bytes.toByteArray());
  }

  private static Bytes readBytes(DataInputStream in) throws IOException {
    return Bytes.of(in.readNBytes(in.readInt()));
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}

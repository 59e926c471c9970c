package dev.kvorum.server.net;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The bytes of a [SpillFile] on its disk. The file is never synced. It loses its name when it is opened, so a crash
/// leaves nothing behind. Owned by the worker of the [SpillFile].
final class TemporaryFile {
  private static final Logger LOG = LoggerFactory.getLogger(TemporaryFile.class);

  /// The largest size, as a multiple of the heap. That is more than etcd could hold within the same memory limit.
  private static final int HEAPS = 8;
  /// The file takes at most this part of the free space, which the WAL and the database need more. In a file system in
  /// memory, it also takes at most this part of the heap's size.
  private static final int SPACE_PARTS = 4;
  /// The free space is read again after the file has grown by so much.
  private static final int STEP_BYTES = 4 << 20;

  private final Path directory;
  private final long heapBytes;

  private @Nullable FileChannel channel;
  /// Null until the first write.
  private @Nullable FileStore store;
  /// Up to this size, the file may grow without a look at the free space.
  private long checkedBytes;
  private volatile long sizeMax;
  private boolean hasLoggedFailure;

  TemporaryFile(Path directory, long heapBytes) {
    this.directory = directory;
    this.heapBytes = heapBytes;
    this.sizeMax = HEAPS * heapBytes;
  }

  /// As far as it is known. Any thread.
  long sizeMax() {
    return sizeMax;
  }

  void write(long position, byte[] bytes) throws IOException {
    FileChannel open = open();
    if (position + bytes.length > checkedBytes) {
      checkSpace(open.size(), position + bytes.length);
    }
    for (ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining(); ) {
      open.write(rest, position + rest.position());
    }
  }

  private void checkSpace(long size, long wantedSize) throws IOException {
    store = store == null ? Files.getFileStore(directory) : store;
    long allowed = store.type().equals("tmpfs") ? heapBytes / SPACE_PARTS : HEAPS * heapBytes;
    sizeMax = Math.min(allowed, (store.getUsableSpace() + size) / SPACE_PARTS);
    if (wantedSize > sizeMax) {
      throw new IOException("too little free space");
    }
    checkedBytes = Math.min(sizeMax, wantedSize + STEP_BYTES);
  }

  void read(long position, byte[] target, int offset, int count) throws IOException {
    for (ByteBuffer rest = ByteBuffer.wrap(target, offset, count); rest.hasRemaining(); ) {
      if (open().read(rest, position + rest.position() - offset) < 0) {
        throw new EOFException("the file is too short");
      }
    }
  }

  private FileChannel open() throws IOException {
    if (channel == null) {
      Path path = Files.createTempFile(directory, "spill-", ".tmp");
      try {
        channel =
            FileChannel.open(
                path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
      } catch (IOException e) {
        Files.deleteIfExists(path);
        throw e;
      }
    }
    return channel;
  }

  /// Logs the first failure after a use of the file that had none.
  void failed(Throwable why) {
    checkedBytes = 0;
    if (!hasLoggedFailure) {
      hasLoggedFailure = true;
      LOG.atWarn()
          .addKeyValue("directory", directory.toString())
          .addKeyValue("error", why.toString())
          .log("cannot use the temporary file; large requests are refused while memory is short");
    }
  }

  /// Frees the space after `size`. At 0, the next write opens a new file.
  void truncate(long size) {
    if (size == 0) {
      close();
    } else if (channel != null) {
      try {
        channel.truncate(size);
        checkedBytes = Math.min(checkedBytes, size);
      } catch (IOException e) {
        failed(e);
      }
    }
  }

  private void close() {
    hasLoggedFailure &= checkedBytes == 0;
    checkedBytes = 0;
    sizeMax = HEAPS * heapBytes;
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException e) {
      failed(e);
    }
    channel = null;
  }
}

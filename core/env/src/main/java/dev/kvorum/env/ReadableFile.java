package dev.kvorum.env;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// The reading half of a [DiskFile].
public interface ReadableFile {
  Path path();

  long size() throws IOException;

  /// Reads up to `dst.remaining()` bytes. @return bytes read, or -1 at or past the end
  int read(ByteBuffer dst, long position) throws IOException;

  /// Fills `dst`. @throws EOFException when the file ends first
  default void readFully(ByteBuffer dst, long position) throws IOException {
    long at = position;
    while (dst.hasRemaining()) {
      int n = read(dst, at);
      if (n < 0) {
        throw new EOFException(path() + " ends before offset " + (at + dst.remaining()));
      }
      at += n;
    }
  }
}

package dev.kvorum.env.store;

import dev.kvorum.env.DiskFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/// Unbuffered streams that begin at the start of a [DiskFile]. Closing a stream closes its file.
public final class FileStreams {
  /// More unsynced data would delay the syncs of a WAL on the same file system.
  private static final long SYNC_BYTES = 8 << 20;

  private FileStreams() {}

  public static InputStream reading(DiskFile file) {
    return new InputStream() {
      private long position;

      @Override
      public int read() throws IOException {
        byte[] one = readNBytes(1);
        return one.length == 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        int count = length == 0 ? 0 : file.read(ByteBuffer.wrap(bytes, offset, length), position);
        position += Math.max(0, count);
        return count;
      }

      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }

  /// Syncs every few megabytes. The caller syncs the rest.
  public static OutputStream writing(DiskFile file) {
    return new OutputStream() {
      private long position;

      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value});
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        file.write(ByteBuffer.wrap(bytes, offset, length), position);
        position += length;
        if (position % SYNC_BYTES < length) {
          file.sync();
        }
      }

      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }
}

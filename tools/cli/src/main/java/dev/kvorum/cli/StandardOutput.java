package dev.kvorum.cli;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The stdout or stderr of this process. A write waits for a slow reader, also if the caller has set O_NONBLOCK.
final class StandardOutput extends OutputStream {
  private static final int STDOUT = 1;
  private static final int STDERR = 2;
  private static final int O_NONBLOCK = 0x800;
  private static final String FLAGS = "flags:\t";
  private static final long RETRY_NANOS = 1_000_000;

  private final int number;
  private final FileOutputStream stream;
  private @Nullable Boolean isNonBlocking;

  private StandardOutput(int number, FileDescriptor descriptor) {
    this.number = number;
    this.stream = new FileOutputStream(descriptor);
  }

  static StandardOutput stdout() {
    return new StandardOutput(STDOUT, FileDescriptor.out);
  }

  /// A write to stderr fails only for a broken pipe: a full disk under a log must not stop a backup.
  static StandardOutput stderr() {
    return new StandardOutput(STDERR, FileDescriptor.err);
  }

  static boolean isBrokenPipe(IOException failure) {
    return String.valueOf(failure.getMessage()).contains("Broken pipe");
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (isNonBlocking == null) {
      isNonBlocking = (flags() & O_NONBLOCK) != 0;
    }
    try {
      if (isNonBlocking) {
        writeInParts(ByteBuffer.wrap(bytes, offset, length));
      } else {
        stream.write(bytes, offset, length);
      }
    } catch (IOException e) {
      if (isBrokenPipe(e)) {
        throw e;
      }
      if (number == STDOUT) {
        throw new IOException("write /dev/stdout: " + String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT), e);
      }
    }
  }

  /// Only a channel reports a partial write. A pending interrupt would close the channel, so it is set aside.
  private void writeInParts(ByteBuffer bytes) throws IOException {
    boolean isInterrupted = false;
    try {
      while (bytes.hasRemaining()) {
        isInterrupted |= Thread.interrupted();
        if (stream.getChannel().write(bytes) == 0) {
          LockSupport.parkNanos(RETRY_NANOS);
        }
      }
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// The descriptor's flags of open(2); 0 if the system does not show them.
  private int flags() {
    try (InputStream info = new FileInputStream(number == STDOUT ? "/proc/self/fdinfo/1" : "/proc/self/fdinfo/2")) {
      String text = new String(info.readNBytes(128), StandardCharsets.ISO_8859_1);
      int start = text.indexOf(FLAGS);
      return start < 0 ? 0 : Integer.parseInt(text, start + FLAGS.length(), text.indexOf('\n', start), 8);
    } catch (IOException e) {
      return 0;
    }
  }
}

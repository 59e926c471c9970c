package dev.kvorum.cli;

import dev.kvorum.env.NativeText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// What a tool reads: lines, or all there is.
public final class Input {
  private static final String EAGAIN = "Resource temporarily unavailable";
  private static final long RETRY_NANOS = 5_000_000;

  private final InputStream from;
  private final byte[] buffer = new byte[1 << 13];
  private int position;
  private int limit;

  public Input(InputStream from) {
    this.from = from;
  }

  /// The next line without its end; null when the input ends before the line does.
  public @Nullable String line() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    return readLine(line) ? NativeText.decode(line.toByteArray()) : null;
  }

  /// The next line, which the end of the input ends as well.
  public String lineOrRest() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    readLine(line);
    return NativeText.decode(line.toByteArray());
  }

  /// @return whether the line has an end
  private boolean readLine(ByteArrayOutputStream line) throws IOException {
    while (position < limit || fill()) {
      byte b = buffer[position++];
      if (b == '\n') {
        return true;
      }
      line.write(b);
    }
    return false;
  }

  public byte[] rest() throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    while (position < limit || fill()) {
      all.write(buffer, position, limit - position);
      position = limit;
    }
    return all.toByteArray();
  }

  /// The rest of the input, for a reader that cannot hold all of it.
  public InputStream stream() {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        return position < limit || fill() ? buffer[position++] & 0xFF : -1;
      }

      @Override
      public int read(byte[] to, int offset, int length) throws IOException {
        if (length > 0 && position == limit && !fill()) {
          return -1;
        }
        int count = Math.min(length, limit - position);
        System.arraycopy(buffer, position, to, offset, count);
        position += count;
        return count;
      }
    };
  }

  private boolean fill() throws IOException {
    position = 0;
    limit = Math.max(0, read());
    return limit > 0;
  }

  /// Waits for input also if the caller has set O_NONBLOCK on the stream.
  private int read() throws IOException {
    while (true) {
      try {
        return from.read(buffer);
      } catch (IOException e) {
        if (!EAGAIN.equals(e.getMessage())) {
          throw e;
        }
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
  }
}

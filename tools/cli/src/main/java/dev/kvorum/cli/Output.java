package dev.kvorum.cli;

import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/// What a tool writes: text and bytes, gathered until [#flush].
///
/// Text is [NativeText], so that what came in as bytes goes out as these. A stream that takes no more ends the tool
/// ([UncheckedIOException]). Threads that share one take turns by its lock.
public final class Output {
  private static final int GATHERED_MAX = 1 << 13;

  private final OutputStream to;
  private final byte[] buffer = new byte[GATHERED_MAX];
  private int size;

  public Output(OutputStream to) {
    this.to = to;
  }

  public synchronized Output text(String text) {
    int length = text.length();
    for (int i = 0; i < length; i++) {
      char c = text.charAt(i);
      if (c > 0x7f) {
        return bytes(NativeText.encode(text.substring(i)));
      }
      if (size == GATHERED_MAX) {
        flush();
      }
      buffer[size++] = (byte) c;
    }
    return this;
  }

  /// `text`, and the end of the line.
  public synchronized Output line(String text) {
    return text(text).text("\n");
  }

  public Output bytes(byte[] bytes) {
    return bytes(bytes, 0, bytes.length);
  }

  public synchronized Output bytes(byte[] bytes, int offset, int length) {
    if (length > GATHERED_MAX - size) {
      flush();
    }
    if (length > GATHERED_MAX) {
      write(bytes, offset, length);
    } else {
      System.arraycopy(bytes, offset, buffer, size, length);
      size += length;
    }
    return this;
  }

  /// Hands on what has been gathered.
  public synchronized void flush() {
    int ready = size;
    size = 0;
    write(buffer, 0, ready);
  }

  private void write(byte[] bytes, int offset, int length) {
    try {
      if (length > 0) {
        to.write(bytes, offset, length);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package dev.kvorum.server.http2;

import dev.kvorum.api.Encoded;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Queue;

/// The data of one stream that waits to be sent. It refers to the sender's arrays and does not copy them.
final class SendQueue {
  private final Queue<InputStream> parts = new ArrayDeque<>();
  private long sizeBytes;

  void add(Encoded part) {
    if (part.size() > 0) {
      parts.add(part.stream());
      sizeBytes += part.size();
    }
  }

  long sizeBytes() {
    return sizeBytes;
  }

  /// Removes the first `count` bytes and copies them to `target`.
  void moveTo(byte[] target, int offset, int count) {
    try {
      for (int moved = 0; moved < count; ) {
        InputStream part = parts.element();
        moved += part.read(target, offset + moved, count - moved);
        if (part.available() == 0) {
          parts.remove();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("the bytes are in memory", e);
    }
    sizeBytes -= count;
  }
}

package dev.kvorum.server.http2;

import dev.kvorum.api.Encoded;
import dev.kvorum.server.net.WaitingOutput;
import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.Queue;

/// The data of one stream that waits to be sent.
final class SendQueue {
  private final Queue<WaitingOutput> parts = new ArrayDeque<>();
  private long sizeBytes;

  void add(Encoded part) {
    if (part.size() > 0) {
      parts.add(new WaitingOutput(part));
      sizeBytes += part.size();
    }
  }

  long sizeBytes() {
    return sizeBytes;
  }

  long heldBytes() {
    return parts.stream().filter(part -> !part.isSpilled()).mapToLong(WaitingOutput::unsentBytes).sum();
  }

  WaitingOutput first() {
    return parts.element();
  }

  /// How many of the first `bytesMax` bytes come before a spilled part.
  int bytesInMemory(long bytesMax) {
    long bytes = 0;
    for (WaitingOutput part : parts) {
      if (part.isSpilled() || bytes >= bytesMax) {
        break;
      }
      bytes += part.unsentBytes();
    }
    return (int) Math.min(bytes, bytesMax);
  }

  /// Removes the first `count` bytes, which are in memory, and copies them to `target`.
  void moveTo(byte[] target, int offset, int count) {
    for (int moved = 0, next; moved < count; moved += next) {
      next = Math.min(count - moved, first().unsentBytes());
      first().moveTo(target, offset + moved, next);
      removed(next);
    }
  }

  /// Removes `count` bytes of the first part.
  void markSent(int count) {
    first().markSent(count);
    removed(count);
  }

  private void removed(int count) {
    sizeBytes -= count;
    if (first().unsentBytes() == 0) {
      parts.remove();
    }
  }

  /// Moves the long parts to the temporary file. Runs `whenSpilled` once only short parts are left in memory.
  void spill(Channel channel, Runnable whenSpilled) {
    Runnable check =
        () -> {
          if (parts.stream().noneMatch(WaitingOutput::isWorthSpilling)) {
            whenSpilled.run();
          }
        };
    parts.stream().filter(WaitingOutput::isWorthSpilling).forEach(part -> part.spill(channel, check));
    check.run();
  }

  void close() {
    parts.forEach(WaitingOutput::close);
  }
}

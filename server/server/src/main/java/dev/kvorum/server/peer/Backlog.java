package dev.kvorum.server.peer;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Messages that wait to be sent, bounded in number and bytes: a member that is slow to take them must not fill this
/// one's memory. Any thread.
final class Backlog {
  private final int messagesMax;
  private final long bytesMax;
  private final Queue<Outgoing> messages = new ConcurrentLinkedQueue<>();
  private final AtomicInteger count = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();

  /// @param bytesMax one message may be longer
  Backlog(int messagesMax, long bytesMax) {
    this.messagesMax = messagesMax;
    this.bytesMax = bytesMax;
  }

  /// @return false when there is no room
  boolean add(Outgoing message) {
    long before = bytes.getAndAdd(message.sizeBytes());
    if (count.getAndIncrement() >= messagesMax || before > 0 && before + message.sizeBytes() > bytesMax) {
      forget(message);
      return false;
    }
    messages.add(message);
    return true;
  }

  @Nullable Outgoing poll() {
    Outgoing next = messages.poll();
    if (next != null) {
      forget(next);
    }
    return next;
  }

  private void forget(Outgoing message) {
    count.decrementAndGet();
    bytes.addAndGet(-message.sizeBytes());
  }

  long bytes() {
    return bytes.get();
  }

  boolean isEmpty() {
    return messages.isEmpty();
  }

  void clear() {
    while (!isEmpty()) {
      poll();
    }
  }
}

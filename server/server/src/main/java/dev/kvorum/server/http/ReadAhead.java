package dev.kvorum.server.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Deque;

/// Queues a connection's decoded messages until they are requested. One read can contain hundreds of requests. They are
/// passed on one at a time, and the next read waits until the queue is empty.
///
/// Netty's `FlowControlHandler` does the same, but recurses once for each message.
final class ReadAhead {
  /// What a parsed request or a piece takes besides its content.
  private static final long MESSAGE_BYTES = 256;

  private final Channel channel;
  private final Taker taker;
  private final Deque<HttpObject> messages = new ArrayDeque<>(2);
  private long heldBytes;
  private boolean asked;
  private boolean handingOn;
  private boolean ended;

  interface Taker {
    /// @param message must be released by the taker
    void take(HttpObject message);

    /// The client has closed its output. Reported at each further request for input.
    void inputEnded();
  }

  ReadAhead(Channel channel, Taker taker) {
    this.channel = channel;
    this.taker = taker;
  }

  /// Requests one more message.
  void ask() {
    asked = true;
    handOn();
    readOn();
  }

  void came(HttpObject message) {
    messages.add(message);
    heldBytes += sizeOf(message);
    handOn();
  }

  private void handOn() {
    if (handingOn) {
      return;
    }
    handingOn = true;
    try {
      while (asked && !messages.isEmpty()) {
        asked = false;
        HttpObject next = messages.remove();
        heldBytes -= sizeOf(next);
        taker.take(next);
      }
    } finally {
      handingOn = false;
    }
  }

  /// Reads from the socket if the requested message is not queued.
  void readOn() {
    if (!asked || handingOn) {
      return;
    }
    if (ended) {
      taker.inputEnded();
    } else {
      channel.read();
    }
  }

  void inputEnded() {
    ended = true;
    readOn();
  }

  void release() {
    asked = false;
    messages.forEach(ReferenceCountUtil::release);
    messages.clear();
    heldBytes = 0;
  }

  long heldBytes() {
    return heldBytes;
  }

  private static long sizeOf(HttpObject message) {
    return MESSAGE_BYTES + (message instanceof HttpContent piece ? piece.content().readableBytes() : 0);
  }
}

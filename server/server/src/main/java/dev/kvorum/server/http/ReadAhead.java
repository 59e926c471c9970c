package dev.kvorum.server.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Deque;

/// What came of a connection before anybody had use for it. One read may bring hundreds of requests; they are handed on
/// one by one, as they are asked for, and no more is read before they are gone.
///
/// (Netty's `FlowControlHandler` does the same by calling itself for each: as deep as there are messages.)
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
    /// @param message the taker's to release
    void take(HttpObject message);

    /// The client has said that nothing more will come. Heard whenever one asks for more.
    void inputEnded();
  }

  ReadAhead(Channel channel, Taker taker) {
    this.channel = channel;
    this.taker = taker;
  }

  /// Has the next message handed on, once.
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

  /// Reads, if what was asked for is not there.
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

package dev.kvorum.server.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;

/// Queues a connection's decoded messages until they are requested. One read can contain hundreds of requests. They are
/// passed on one at a time, and the next read waits until the queue is empty. Only a read detects that the client has
/// gone, so a little more is read while the client waits for a response.
///
/// Netty's `FlowControlHandler` does the same, but recurses once for each message.
final class ReadAhead {
  /// What a parsed request or a piece takes besides its content.
  private static final long MESSAGE_BYTES = 256;

  static final int AHEAD_BYTES_MAX = 16 * 1024;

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

    /// Whether the client waits for a response, or for more of one.
    boolean isAwaited();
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
    if (handingOn) {
      return;
    }
    if (ended && asked) {
      taker.inputEnded();
    } else if (asked || !ended && heldBytes < AHEAD_BYTES_MAX && taker.isAwaited()) {
      channel.read();
    }
  }

  boolean hasEnded() {
    return ended;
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
    long bytes = MESSAGE_BYTES + (message instanceof HttpContent piece ? piece.content().readableBytes() : 0);
    if (message instanceof HttpRequest request) {
      bytes += request.uri().length();
      for (var fields = request.headers().iteratorCharSequence(); fields.hasNext(); ) {
        Map.Entry<CharSequence, CharSequence> field = fields.next();
        bytes += field.getKey().length() + field.getValue().length();
      }
    }
    return bytes;
  }
}

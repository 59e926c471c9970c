package dev.kvorum.client.rpc;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/// The messages that a call has yet to send, and the flow-control window of its stream.
final class Outgoing {
  /// Before each message: whether it is compressed, which ours never are, and its length.
  static final int PREFIX_BYTES = 5;

  /// How much is kept for [#rewind]. The first message is kept at any size.
  private static final int KEPT_BYTES_MAX = 256 << 10;
  /// A sender waits above this amount, even if the window is larger.
  private static final int QUEUED_BYTES_MAX = 1 << 20;

  private final ArrayDeque<ByteBuffer> queued = new ArrayDeque<>(1);
  private long queuedBytes;
  private final ArrayDeque<ByteBuffer> kept = new ArrayDeque<>(1);
  private long keptBytes;
  private boolean rewindable = true;
  private boolean sentMessage;
  private long window;
  private boolean complete;
  private boolean ended;

  /// Copies a message behind its prefix. Call this outside the cluster's lock, because the message may be large.
  static byte[] framed(byte[] message) {
    return ByteBuffer.allocate(PREFIX_BYTES + message.length).put((byte) 0).putInt(message.length).put(message).array();
  }

  /// @param message a result of [#framed]
  void add(byte[] message) {
    queued.add(ByteBuffer.wrap(message));
    queuedBytes += message.length;
  }

  /// Nothing will be added.
  void finish() {
    complete = true;
  }

  /// Whether more is queued than the server takes at present.
  boolean isBacklogged() {
    return queuedBytes > Math.max(0, Math.min(window, QUEUED_BYTES_MAX));
  }

  /// The limit for a call that waits for a connection.
  boolean exceedsInitialWindow() {
    return queuedBytes > Frame.INITIAL_WINDOW_BYTES;
  }

  /// Whether a whole message may have left the client. A server cannot process a part of a message.
  boolean hasSentMessage() {
    return sentMessage;
  }

  /// Whether the server has been told that nothing more comes.
  boolean hasEnded() {
    return ended;
  }

  /// @param bytes may be negative: a server may take back what it has granted to all streams
  /// @return false if the window is now larger than HTTP/2 allows
  boolean widen(long bytes) {
    window += bytes;
    return window <= Integer.MAX_VALUE;
  }

  /// Whether the stream's window allows a frame.
  boolean hasFrame() {
    return !ended && (queued.isEmpty() ? complete : window > 0);
  }

  /// Writes one DATA frame. Requires [#hasFrame].
  ///
  /// @return the bytes that count against the connection's window
  int writeFrame(ByteArrayOutputStream out, int stream, long connectionWindow) {
    ByteBuffer message = queued.peek();
    long room = Math.min(Frame.PAYLOAD_BYTES_MAX, Math.min(window, connectionWindow));
    int bytes = message == null ? 0 : (int) Math.min(message.remaining(), room);
    queuedBytes -= bytes;
    window -= bytes;
    ended = complete && queuedBytes == 0;
    Frame.head(out, Frame.DATA, ended ? Frame.END_STREAM : 0, stream, bytes);
    if (message != null) {
      out.write(message.array(), message.position(), bytes);
      message.position(message.position() + bytes);
      if (!message.hasRemaining()) {
        keep(queued.remove());
      }
    }
    return bytes;
  }

  private void keep(ByteBuffer message) {
    keptBytes += message.limit();
    if (sentMessage && keptBytes > KEPT_BYTES_MAX) {
      commit();
    }
    if (rewindable) {
      kept.add(message);
    }
    sentMessage = true;
  }

  /// Drops the messages that were kept for [#rewind].
  void commit() {
    rewindable = false;
    kept.clear();
  }

  /// Queues all messages again, for a new stream. Returns false if some are no longer kept.
  boolean rewind() {
    if (!rewindable) {
      return false;
    }
    while (!kept.isEmpty()) {
      queued.addFirst(kept.removeLast());
    }
    queuedBytes = 0;
    for (ByteBuffer message : queued) {
      queuedBytes += message.rewind().remaining();
    }
    keptBytes = 0;
    sentMessage = false;
    ended = false;
    window = 0;
    return true;
  }
}

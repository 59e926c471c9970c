package dev.kvorum.proxy;

import dev.kvorum.api.Encoded;
import io.grpc.Status;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Divides a member's response into messages, at the pace of a listener. Owned by the listener's loop.
///
/// Data that the listener does not take stays here. It is at most the stream's window, because only consumed data is
/// returned to the window.
final class ResponseReader {
  /// A compression flag and a length.
  static final int PREFIX_BYTES = 5;

  /// Less than half of a window, at which HTTP/2 would stop.
  private static final int UNREPORTED_BYTES_MAX = UpstreamConnection.STREAM_WINDOW_BYTES / 4;

  /// How a listener takes a message.
  enum Delivery {
    /// In one array. The message is read to its end, whether the listener is ready or not.
    WHOLE,
    /// In pieces, each when the listener is ready.
    PIECES,
    /// Not yet. The listener is asked again after [#resume].
    LATER
  }

  interface Listener {
    /// Whether it takes the next message or piece. After false, it must call [#resume].
    default boolean isReady() {
      return true;
    }

    default Delivery onMessageStart(int size) {
      return Delivery.WHOLE;
    }

    void onMessage(byte[] message);

    default void onPiece(Encoded piece) {}

    /// The last event.
    void onClose(Status status);
  }

  private final Listener listener;
  private final IntConsumer consumed;
  private final Consumer<Status> invalid;
  private final Queue<ByteBuffer> input = new ArrayDeque<>();
  private final ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);
  private Delivery delivery = Delivery.LATER;
  private byte[] message = {};
  private int missingBytes;
  private int unreportedBytes;
  private @Nullable Status status;
  private boolean isReading;
  private boolean isStopped;

  /// @param consumed told how much window can be returned
  /// @param invalid told if the response cannot be read; must call [#stop]
  ResponseReader(Listener listener, IntConsumer consumed, Consumer<Status> invalid) {
    this.listener = listener;
    this.consumed = consumed;
    this.invalid = invalid;
  }

  void add(byte[] data) {
    if (!isStopped) {
      input.add(ByteBuffer.wrap(data));
      resume();
    }
  }

  /// The listener gets `last` after the messages that came before it.
  void end(Status last) {
    status = last;
    resume();
  }

  /// Discards the input. The listener hears no more.
  ///
  /// @return false if the reader has stopped before
  boolean stop() {
    boolean wasRunning = !isStopped;
    isStopped = true;
    input.clear();
    message = new byte[0];
    return wasRunning;
  }

  void resume() {
    if (isReading) {
      return;
    }
    isReading = true;
    try {
      boolean advances = true;
      while (advances && !isStopped) {
        advances = advance();
      }
    } finally {
      isReading = false;
    }
    if (unreportedBytes >= UNREPORTED_BYTES_MAX) {
      consumed.accept(unreportedBytes);
      unreportedBytes = 0;
    }
    if (status != null && input.isEmpty() && stop()) {
      boolean isCut = status.isOk() && prefix.position() > 0;
      listener.onClose(isCut ? Status.INTERNAL.withDescription("the member's response is incomplete") : status);
    }
  }

  /// @return false if it must wait for data or for the listener
  private boolean advance() {
    if (!prefix.hasRemaining() && delivery == Delivery.LATER) {
      return startMessage();
    }
    ByteBuffer data = input.peek();
    if (data == null || (delivery != Delivery.WHOLE && !listener.isReady())) {
      return false;
    }
    int offset = data.position();
    int count = Math.min(data.remaining(), prefix.hasRemaining() ? prefix.remaining() : missingBytes);
    unreportedBytes += count;
    if (!data.position(offset + count).hasRemaining()) {
      input.remove();
    }
    if (prefix.hasRemaining()) {
      prefix.put(data.array(), offset, count);
    } else {
      readBody(data.array(), offset, count);
    }
    return true;
  }

  private boolean startMessage() {
    int size = prefix.getInt(1);
    if (prefix.get(0) != 0 || size < 0) { // the proxy has not offered to decompress
      invalid.accept(Status.INTERNAL.withDescription("the member's response has an invalid prefix"));
      return false;
    }
    delivery = listener.onMessageStart(size);
    if (delivery == Delivery.LATER || isStopped) {
      return false;
    }
    missingBytes = size;
    message = new byte[delivery == Delivery.WHOLE ? size : 0];
    endMessageIfComplete();
    return true;
  }

  private void readBody(byte[] data, int offset, int count) {
    if (delivery == Delivery.WHOLE) {
      System.arraycopy(data, offset, message, message.length - missingBytes, count);
    } else {
      listener.onPiece(Encoded.wrap(data, offset, count));
    }
    missingBytes -= count;
    endMessageIfComplete();
  }

  private void endMessageIfComplete() {
    if (missingBytes == 0) {
      byte[] whole = delivery == Delivery.WHOLE ? message : null;
      message = new byte[0];
      delivery = Delivery.LATER;
      prefix.clear();
      if (whole != null) {
        listener.onMessage(whole);
      }
    }
  }
}

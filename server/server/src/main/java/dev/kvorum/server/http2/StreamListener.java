package dev.kvorum.server.http2;

import io.netty.buffer.ByteBuf;

/// Receives the events of one [Http2Stream]. No event is reported from within a method of the stream.
public interface StreamListener {
  /// Discards the request.
  StreamListener NONE =
      new StreamListener() {
        @Override
        public void onData(ByteBuf data) {
          data.skipBytes(data.readableBytes());
        }

        @Override
        public void onEndOfData() {}

        @Override
        public void onWritable() {}

        @Override
        public void onClosed() {}
      };

  /// Offers the next bytes of the request. The listener reads as many as it wants, and does not keep the buffer. The
  /// rest is offered again after [Http2Stream#resumeReading].
  void onData(ByteBuf data);

  /// The request is complete, and the listener has read all of it.
  void onEndOfData();

  /// What the listener holds for a request that the client has not sent completely.
  default long unfinishedBytes() {
    return 0;
  }

  /// Memory is short, and the request is slow to arrive. The listener moves it to the temporary file, if it can.
  default void spillRequest() {}

  /// Whether [#onOutputSpilled] could free memory. If not, the output is not spilled.
  default boolean holdsBudget() {
    return false;
  }

  /// The output that waits for the client has moved to the temporary file, except for short parts.
  default void onOutputSpilled() {}

  /// [Http2Stream#isWritable] has become true again.
  void onWritable();

  /// The deadline has passed. The stream is reset, unless the listener can end its response at once.
  default void onDeadline() {}

  /// The last event, reported exactly once: the stream is complete, was reset, or has lost its connection.
  void onClosed();
}

package dev.kvorum.server.http2;

import io.netty.handler.codec.http2.Http2CodecUtil;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/// Shares the connection's send window and the room in its batches among the streams that wait for them. The streams
/// take turns, one frame each. A stream whose own window is closed takes no turn.
final class SendScheduler {
  private final FrameWriter frames;
  private final SequencedSet<StreamOutput> waiting = new LinkedHashSet<>();
  private long windowBytes = Http2CodecUtil.DEFAULT_WINDOW_SIZE;

  SendScheduler(FrameWriter frames) {
    this.frames = frames;
  }

  long windowBytes() {
    return windowBytes;
  }

  void consumeWindow(int bytes) {
    windowBytes -= bytes;
  }

  /// @return false if the window has grown beyond the protocol's maximum
  boolean growWindow(int bytes) {
    windowBytes += bytes;
    return windowBytes <= Http2CodecUtil.MAX_INITIAL_WINDOW_SIZE;
  }

  void add(StreamOutput stream) {
    waiting.add(stream);
  }

  void remove(StreamOutput stream) {
    if (!waiting.isEmpty()) { // spares most streams the computation of an identity hash code
      waiting.remove(stream);
    }
  }

  boolean canSend() {
    return !waiting.isEmpty() && windowBytes > 0 && frames.hasRoom();
  }

  void fillBatch() {
    while (canSend()) {
      waiting.removeFirst().takeTurn();
    }
  }
}

package dev.kvorum.server.http2;

import io.netty.handler.codec.http2.Http2CodecUtil;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/// Shares the connection's send window and the room in its batches among the streams that wait for them. The streams
/// take turns, one frame each. A stream whose own window is closed takes no turn.
///
/// One stream at a time reads spilled data back, so that a slow connection holds only one piece of it.
final class SendScheduler {
  private final FrameWriter frames;
  private final SequencedSet<StreamOutput> waiting = new LinkedHashSet<>();
  private final SequencedSet<StreamOutput> awaitingFile = new LinkedHashSet<>();
  private boolean isReadingFile;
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
    if (!awaitingFile.isEmpty()) {
      awaitingFile.remove(stream);
    }
  }

  /// @return false if another stream reads. `stream` then gets a turn later
  boolean tryBeginRead(StreamOutput stream) {
    if (isReadingFile) {
      awaitingFile.add(stream);
      return false;
    }
    isReadingFile = true;
    return true;
  }

  void endRead() {
    isReadingFile = false;
  }

  boolean canSend() {
    return (!waiting.isEmpty() || mayReadFile()) && windowBytes > 0 && frames.hasRoom();
  }

  private boolean mayReadFile() {
    return !isReadingFile && !awaitingFile.isEmpty();
  }

  void fillBatch() {
    while (canSend()) {
      (mayReadFile() ? awaitingFile : waiting).removeFirst().takeTurn();
    }
  }
}

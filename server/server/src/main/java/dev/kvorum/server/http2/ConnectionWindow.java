package dev.kvorum.server.http2;

import dev.kvorum.member.request.MemoryBudget;
import io.netty.handler.codec.http2.Http2CodecUtil;

/// The receive window of a connection. It is refilled as data arrives, whether or not the streams read the data, so a
/// stream that does not read cannot block the others.
///
/// It limits what a client sends before it applies narrower stream windows: Go's client first sends the requests that
/// it has queued, as far as this window lets it. A window cannot be taken back, and many connections can use theirs at
/// the same moment. So it grows only with what the connection's streams have needed at once, without those that are
/// held back. While the stream windows are narrow, it shrinks to the present need.
final class ConnectionWindow {
  private static final int START_BYTES = Http2CodecUtil.DEFAULT_WINDOW_SIZE;

  /// The largest window is this part of the budget, within these bounds.
  private static final int BUDGET_PARTS = 32;

  private static final int LIMIT_BYTES_MIN = 2 << 20;
  private static final int LIMIT_BYTES_MAX = 32 << 20;

  private final FrameWriter frames;
  private final StreamTable streams;
  private final int sizeMax;
  private long size = START_BYTES;

  /// What the client may still send. Negative if it ignores the window.
  private long openBytes = START_BYTES;

  ConnectionWindow(FrameWriter frames, StreamTable streams, MemoryBudget memory) {
    this.frames = frames;
    this.streams = streams;
    this.sizeMax = Math.clamp(memory.limitBytes() / BUDGET_PARTS, LIMIT_BYTES_MIN, LIMIT_BYTES_MAX);
  }

  /// Call it after the stream has got the data, because the data can announce the size of a request.
  void received(int bytes) {
    openBytes -= bytes;
    refill();
  }

  /// Does nothing until a quarter of the window is used. It can miss the peak of the need by as much, so it grows to
  /// twice the need.
  void refill() {
    if (openBytes > size - size / 4 || streams.isNarrowing()) {
      return;
    }
    long needed = streams.neededBytes();
    size = Math.min(sizeMax, streams.isNarrow() ? START_BYTES + needed : Math.max(size, START_BYTES + 2 * needed));
    if (size > openBytes) {
      int increment = (int) Math.min(size - openBytes, LIMIT_BYTES_MAX);
      openBytes += increment;
      frames.windowUpdate(0, increment);
    }
  }
}

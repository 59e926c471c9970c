package dev.kvorum.server.http2;

import dev.kvorum.member.request.Allowance;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Error;

/// The receiving half of a stream. It offers data to the listener and keeps what the listener does not read. The
/// client's window grows only by what the listener has read.
final class StreamInput {
  private final Http2Stream stream;
  private final StreamTable table;
  private final FrameWriter frames;
  private final Allowance budget;
  /// -1 if the request does not state its length.
  private final long contentLength;

  /// What the client has sent, and has not been given back by a window update.
  private int usedWindowBytes;

  private long receivedBytes;

  /// An unpooled heap buffer. Its capacity is charged to [#budget].
  private ByteBuf unread = Unpooled.EMPTY_BUFFER;
  private boolean ended;
  private boolean closed;

  StreamInput(Http2Stream stream, StreamTable table, FrameWriter frames, long contentLength, boolean ended) {
    this.stream = stream;
    this.table = table;
    this.frames = frames;
    this.budget = table.receiveBudget;
    this.contentLength = contentLength;
    this.ended = ended;
  }

  /// Whether the client has ended its half of the stream.
  boolean hasEnded() {
    return ended;
  }

  boolean hasUnreadData() {
    return unread != Unpooled.EMPTY_BUFFER;
  }

  void receive(ByteBuf data, int padding, boolean endOfStream) {
    int count = data.readableBytes();
    usedWindowBytes += count + padding;
    receivedBytes += count;
    if (ended) {
      stream.reset(Http2Error.STREAM_CLOSED);
    } else if (usedWindowBytes > table.receiveWindowBytes()) {
      stream.reset(Http2Error.FLOW_CONTROL_ERROR);
    } else if (contentLength >= 0 && (endOfStream ? receivedBytes != contentLength : receivedBytes > contentLength)) {
      stream.reset(Http2Error.PROTOCOL_ERROR);
    } else {
      ended = endOfStream;
      if (count > 0 && !hasUnreadData()) {
        stream.listener().onData(data);
      }
      if (data.isReadable() && !closed) {
        keep(data);
      }
      afterReading();
    }
  }

  void offerUnreadData() {
    if (hasUnreadData()) {
      stream.listener().onData(unread);
      if (!unread.isReadable()) {
        releaseUnread();
      }
      afterReading();
    }
  }

  void close() {
    closed = true;
    releaseUnread();
  }

  private void keep(ByteBuf data) {
    if (unread.writableBytes() < data.readableBytes()) {
      int needed = unread.readableBytes() + data.readableBytes();
      int capacity = Math.max(needed, Math.min(table.receiveWindowBytes(), needed + unread.readableBytes()));
      ByteBuf kept = unread;
      releaseUnread(); // first, or both buffers together could exceed the free window
      if (!budget.tryTake(capacity)) {
        stream.reset(Http2Error.ENHANCE_YOUR_CALM); // gRPC clients report RESOURCE_EXHAUSTED
        return;
      }
      unread = Unpooled.wrappedBuffer(new byte[capacity]).clear().writeBytes(kept);
    }
    unread.writeBytes(data);
  }

  private void releaseUnread() {
    if (hasUnreadData()) {
      budget.give(unread.capacity());
      unread = Unpooled.EMPTY_BUFFER;
    }
  }

  private void afterReading() {
    if (closed) {
      return;
    }
    if (!ended) {
      updateWindow();
    } else if (!hasUnreadData()) {
      stream.inputEnded();
    }
  }

  private void updateWindow() {
    int readBytes = usedWindowBytes - unread.readableBytes();
    if (readBytes >= table.receiveWindowBytes() / 4) {
      usedWindowBytes -= readBytes;
      frames.windowUpdate(stream.id, readBytes);
    }
  }
}

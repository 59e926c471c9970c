package dev.kvorum.server.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;

/// Takes the place of Netty's HTTP codec for the chunked body of a Raft stream (RFC 9112 §7.1), which ends the
/// connection. It removes the framing within each buffer. The codec takes three passes and a slice for each chunk,
/// which costs more than decoding the message.
final class ChunkDecoder extends ChannelInboundHandlerAdapter {
  private enum State {
    FIRST_DIGIT,
    SIZE,
    /// Extensions, and the end of the line.
    AFTER_SIZE,
    DATA,
    AFTER_DATA,
    ENDED
  }

  private State state = State.FIRST_DIGIT;
  private long remaining;

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) throws IOException {
    ByteBuf bytes = (ByteBuf) message;
    boolean hadEnded = state == State.ENDED;
    try {
      removeFraming(bytes);
    } catch (IOException e) {
      state = State.ENDED;
      bytes.release();
      throw e;
    }
    if (bytes.isReadable()) {
      context.fireChannelRead(new DefaultHttpContent(bytes));
    } else {
      bytes.release();
    }
    if (state == State.ENDED && !hadEnded) {
      context.fireChannelRead(LastHttpContent.EMPTY_LAST_CONTENT);
    }
  }

  /// Leaves only the data readable. The first chunk stays where it is, and the others move up to it.
  private void removeFraming(ByteBuf bytes) throws IOException {
    int end = bytes.writerIndex();
    int dataFrom = 0;
    int dataBytes = 0;
    int at = bytes.readerIndex();
    while (at < end && state != State.ENDED) {
      if (state != State.DATA) {
        state = after(bytes.getByte(at++));
        continue;
      }
      int count = (int) Math.min(remaining, end - at);
      if (dataBytes == 0) {
        dataFrom = at;
      } else {
        bytes.setBytes(dataFrom + dataBytes, bytes, at, count);
      }
      dataBytes += count;
      at += count;
      remaining -= count;
      state = remaining == 0 ? State.AFTER_DATA : State.DATA;
    }
    bytes.setIndex(dataFrom, dataFrom + dataBytes);
  }

  private State after(byte next) throws IOException {
    if (state == State.AFTER_DATA) {
      require(next == '\r' || next == '\n');
      return next == '\n' ? State.FIRST_DIGIT : state;
    }
    int digit = state == State.AFTER_SIZE || next < 0 ? -1 : Character.digit(next, 16);
    if (digit >= 0) {
      require(remaining <= Integer.MAX_VALUE);
      remaining = remaining * 16 + digit;
      return State.SIZE;
    }
    require(state != State.FIRST_DIGIT);
    if (next != '\n') {
      require(state == State.AFTER_SIZE || next == '\r' || next == ';' || next == ' ' || next == '\t');
      return State.AFTER_SIZE;
    }
    return remaining == 0 ? State.ENDED : State.DATA;
  }

  private static void require(boolean isValid) throws IOException {
    if (!isValid) {
      throw new IOException("malformed chunked encoding");
    }
  }
}

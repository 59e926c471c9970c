package dev.kvorum.server.http;

import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.server.http.HttpConnection.Reading;
import dev.kvorum.server.net.MemoryHolder;
import dev.kvorum.server.net.ReadSize;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;

/// Charges request headers to the memory budget as their bytes arrive. If the budget is full, it responds with 503 and
/// closes the connection. It is the first handler of a connection's pipeline. A body is charged by the code that
/// buffers it.
///
/// The connection's base charge covers an ordinary request, so health checks work even with a full budget. It also
/// covers what is read of the next requests during a response.
final class HeaderCharge extends ChannelDuplexHandler implements MemoryHolder {
  private static final int COVERED_BYTES = 16 * 1024;

  /// Limits the chunk sizes and trailers of a body, which the codec buffers until they are complete. It equals two
  /// socket reads, far more than a real request needs.
  private static final int BETWEEN_PIECES_BYTES_MAX = 128 * 1024;

  private static final String REFUSAL =
      "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";

  private final MemoryBudget memory;
  private final long requestBytesMax;
  private long receivedBytes;
  private long heldBytes;
  private long largestBookedBytes;
  private Reading reading = Reading.HEAD;
  private long aheadBytes;
  private long sincePieceBytes;
  private boolean refused;

  /// @param requestBytesMax what is held of a request at most; the rest of a larger one is read and dropped
  HeaderCharge(MemoryBudget memory, long requestBytesMax) {
    this.memory = memory;
    this.requestBytesMax = requestBytesMax;
  }

  /// Sets which part of a request is read next. For a body, it is called for each chunk.
  void reads(Reading next) {
    if (next == Reading.HEAD) {
      release();
      receivedBytes = aheadBytes;
    }
    reading = next;
    aheadBytes = 0;
    sincePieceBytes = 0;
  }

  @Override
  public void read(ChannelHandlerContext context) {
    if (aheadBytes < ReadAhead.AHEAD_BYTES_MAX) {
      ReadSize.setSmall(context.channel(), reading != Reading.BODY); // a body may have to stay with the client
      context.read();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    int bytes = ((ByteBuf) message).readableBytes();
    sincePieceBytes += reading == Reading.BODY ? bytes : 0;
    if (refused) {
      ReferenceCountUtil.release(message);
    } else if (sincePieceBytes > BETWEEN_PIECES_BYTES_MAX) {
      refused = true;
      ReferenceCountUtil.release(message);
      context.close();
    } else if (reading != Reading.HEAD || book(bytes)) {
      aheadBytes += reading == Reading.AHEAD ? bytes : 0;
      if (reading == Reading.HEAD) {
        context.fireUserEventTriggered(Reading.HEAD); // starts the deadline of the head
      }
      context.fireChannelRead(message);
    } else {
      refused = true;
      ReferenceCountUtil.release(message);
      context
          .writeAndFlush(Unpooled.copiedBuffer(REFUSAL, StandardCharsets.US_ASCII))
          .addListener(ChannelFutureListener.CLOSE);
    }
  }

  /// The codec keeps an unfinished line in direct memory, and never shrinks the array in which it parses lines.
  @Override
  public long bufferedBytes() {
    long unparsedBytes = reading == Reading.HEAD ? receivedBytes : aheadBytes + sincePieceBytes;
    return Math.max(unparsedBytes, largestBookedBytes);
  }

  private boolean book(int bytes) {
    receivedBytes += bytes;
    long due = Math.min(receivedBytes, requestBytesMax) - COVERED_BYTES - heldBytes;
    if (due > 0) {
      if (!memory.tryTake(due)) {
        return false;
      }
      heldBytes += due;
      largestBookedBytes = Math.max(largestBookedBytes, heldBytes);
    }
    return true;
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    release(); // the request has been dealt with
    context.write(message, promise);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    release();
    refused = true;
    context.fireChannelInactive();
  }

  private void release() {
    memory.give(heldBytes);
    heldBytes = 0;
    receivedBytes = 0;
  }
}

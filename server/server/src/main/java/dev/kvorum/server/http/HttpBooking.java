package dev.kvorum.server.http;

import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.server.http.HttpConnection.Reading;
import dev.kvorum.server.net.MemoryHolder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;

/// Books the heads of requests in the memory budget as their bytes come, before they are whole; one that finds no room
/// is answered 503 and its connection closed. One connection's, and first in its pipeline. Bodies come in pieces: who
/// gathers one books it.
///
/// An ordinary request is covered by what a connection takes anyway: however full the budget is, health checks are
/// answered. The same goes for what one read brings of the next request while one is being answered; more is not read.
final class HttpBooking extends ChannelDuplexHandler implements MemoryHolder {
  private static final int COVERED_BYTES = 16 * 1024;

  /// Between two pieces of a body stand their sizes, behind the last its trailers: the codec keeps them until they are
  /// whole. Two reads of a socket bring as much, and nobody means it.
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
  HttpBooking(MemoryBudget memory, long requestBytesMax) {
    this.memory = memory;
    this.requestBytesMax = requestBytesMax;
  }

  /// Says what comes from now on; of a body, with each piece.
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
    if (aheadBytes == 0) {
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

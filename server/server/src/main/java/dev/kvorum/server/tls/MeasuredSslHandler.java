package dev.kvorum.server.tls;

import dev.kvorum.server.net.MemoryHolder;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;

/// Netty's TLS handler, which also reports and limits the buffer of records that it has not decrypted yet.
///
/// With TLS 1.3, a client sends data while the server still checks its certificate on another thread. Netty would read
/// and buffer all of it. This handler stops reading instead, and [Admission] resumes after the handshake.
final class MeasuredSslHandler extends SslHandler implements MemoryHolder {
  /// More than any record, so the handshake needs no further input to go on.
  private static final int EARLY_BYTES_MAX = 32 << 10;

  MeasuredSslHandler(SSLEngine engine, Executor handshakeSteps) {
    super(engine, handshakeSteps);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
    super.channelRead(context, message);
    if (isFull()) {
      context.channel().config().setAutoRead(false);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) throws Exception {
    if (!isFull()) {
      super.channelReadComplete(context); // during a handshake, it always asks for another read
    }
  }

  private boolean isFull() {
    return !handshakeFuture().isDone() && actualReadableBytes() > EARLY_BYTES_MAX;
  }

  @Override
  public long bufferedBytes() {
    return internalBuffer().capacity();
  }

  @Override
  public long waitingBytes() {
    return actualReadableBytes();
  }

  @Override
  public void compact() {
    MemoryHolder.compact(internalBuffer());
  }
}

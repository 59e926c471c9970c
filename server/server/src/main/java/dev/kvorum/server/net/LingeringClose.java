package dev.kvorum.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.TimeUnit;

/// Closes a connection whose client may still be sending (RFC 9112 §9.6).
///
/// The kernel answers input on a closed socket with a reset. The client then fails to write, and may lose the last
/// response. So only the output is closed at first, and the input is discarded until the client closes its side.
public final class LingeringClose extends ChannelInboundHandlerAdapter {
  /// How much input is discarded for a client that reads its response only after it has sent its whole request.
  public static final long DISCARDED_BYTES_MAX = 64 << 20;

  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private long discardedBytes;

  private LingeringClose() {}

  /// Call it on the connection's loop, when the last response has been written to the socket.
  public static void start(Channel connection) {
    if (!(connection instanceof DuplexChannel socket) || socket.isInputShutdown()) {
      connection.close();
      return;
    }
    SslHandler tls = socket.pipeline().get(SslHandler.class);
    socket.pipeline().addFirst(new LingeringClose());
    SilenceTimeout.start(socket, SILENCE_NANOS);
    if (tls == null) {
      socket.shutdownOutput();
    } else {
      tls.closeOutbound().addListener(notified -> socket.shutdownOutput());
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    context.read();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    discardedBytes += bytes.readableBytes();
    bytes.release();
    if (discardedBytes > DISCARDED_BYTES_MAX) {
      context.close();
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    context.read();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event == ChannelInputShutdownEvent.INSTANCE) {
      context.close();
    }
  }
}

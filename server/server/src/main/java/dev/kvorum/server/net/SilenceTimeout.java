package dev.kvorum.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/// Closes a connection from which nothing has been read for some time.
final class SilenceTimeout extends ChannelInboundHandlerAdapter {
  private final Patience silence;

  private SilenceTimeout(Channel connection, long nanos) {
    this.silence = new Patience(connection.eventLoop(), nanos, () -> Connections.cut(connection));
  }

  /// Starts the timeout. On the connection's loop.
  static void start(Channel connection, long nanos) {
    if (connection.isOpen()) {
      connection.pipeline().addFirst(new SilenceTimeout(connection, nanos));
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    silence.begin();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    silence.begin();
    context.fireChannelRead(bytes);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    silence.stop();
  }
}

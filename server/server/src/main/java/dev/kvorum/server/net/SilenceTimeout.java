package dev.kvorum.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/// Closes a connection from which nothing has been read for some time. A client that is receiving the end of a response
/// over a slow link has nothing to say, so the timeout waits for [such output][Drainable#hasOnlyOutputLeft].
final class SilenceTimeout extends ChannelInboundHandlerAdapter {
  private final Channel connection;
  private final IdleTimeout silence;

  private SilenceTimeout(Channel connection, long nanos) {
    this.connection = connection;
    this.silence = new IdleTimeout(connection.eventLoop(), nanos, this::expire);
  }

  /// Starts the timeout. On the connection's loop.
  static void start(Channel connection, long nanos) {
    if (connection.isOpen()) {
      connection.pipeline().addFirst(new SilenceTimeout(connection, nanos));
    }
  }

  private void expire() {
    if (connection.pipeline().last() instanceof Drainable handler && handler.hasOnlyOutputLeft()) {
      silence.begin();
    } else {
      Connections.cut(connection);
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

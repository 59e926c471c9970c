package dev.kvorum.proxy;

import dev.kvorum.server.net.Connections;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/// Copies one connection's input to another, with back-pressure. It buffers at most one read.
final class Relay extends ChannelInboundHandlerAdapter {
  private final Channel to;

  private Relay(Channel to) {
    this.to = to;
  }

  /// Joins two connections that have auto-read off. When one closes, the other is flushed and closed.
  static void join(Channel one, Channel other) {
    one.pipeline().addLast(new Relay(other));
    other.pipeline().addLast(new Relay(one));
    one.read();
    other.read();
    if (!one.isActive() || !other.isActive()) { // a channel closed before the relay was set up
      Connections.cut(one);
      Connections.cut(other);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    to.writeAndFlush(bytes)
        .addListener(
            taken -> {
              if (taken.isSuccess()) {
                context.channel().read();
              } else {
                Connections.cut(context.channel());
              }
            });
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    to.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
  }
}

package dev.kvorum.proxy;

import dev.kvorum.server.net.Connections;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/// Hands on to another connection what one brings, as fast as that takes it: what one read brought is all that is held.
final class Relay extends ChannelInboundHandlerAdapter {
  private final Channel to;

  private Relay(Channel to) {
    this.to = to;
  }

  /// Joins two connections that do not read by themselves. When one ends, so does the other, once it has all there was.
  static void join(Channel one, Channel other) {
    one.pipeline().addLast(new Relay(other));
    other.pipeline().addLast(new Relay(one));
    one.read();
    other.read();
    if (!one.isActive() || !other.isActive()) { // it ended before anybody looked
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

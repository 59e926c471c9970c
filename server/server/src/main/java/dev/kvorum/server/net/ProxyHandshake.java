package dev.kvorum.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Promise;
import java.io.IOException;

/// Reads a proxy's responses until the tunnel is open. An exception or the end of the connection fails `opened`.
abstract class ProxyHandshake extends ChannelInboundHandlerAdapter {
  final Promise<Channel> opened;

  ProxyHandshake(Promise<Channel> opened) {
    this.opened = opened;
  }

  final void succeed(ChannelHandlerContext context) {
    context.pipeline().remove(this);
    opened.trySuccess(context.channel());
  }

  @Override
  public final void channelInactive(ChannelHandlerContext context) {
    opened.tryFailure(new IOException("unexpected EOF"));
    context.fireChannelInactive();
  }

  @Override
  public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    opened.tryFailure(cause);
  }
}

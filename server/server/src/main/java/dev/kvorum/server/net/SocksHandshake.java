package dev.kvorum.server.net;

import dev.kvorum.api.net.HttpProxy;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.socksx.v5.DefaultSocks5CommandRequest;
import io.netty.handler.codec.socksx.v5.DefaultSocks5InitialRequest;
import io.netty.handler.codec.socksx.v5.DefaultSocks5PasswordAuthRequest;
import io.netty.handler.codec.socksx.v5.Socks5AddressType;
import io.netty.handler.codec.socksx.v5.Socks5AuthMethod;
import io.netty.handler.codec.socksx.v5.Socks5ClientEncoder;
import io.netty.handler.codec.socksx.v5.Socks5CommandResponse;
import io.netty.handler.codec.socksx.v5.Socks5CommandResponseDecoder;
import io.netty.handler.codec.socksx.v5.Socks5CommandType;
import io.netty.handler.codec.socksx.v5.Socks5InitialResponse;
import io.netty.handler.codec.socksx.v5.Socks5InitialResponseDecoder;
import io.netty.handler.codec.socksx.v5.Socks5Message;
import io.netty.handler.codec.socksx.v5.Socks5PasswordAuthResponse;
import io.netty.handler.codec.socksx.v5.Socks5PasswordAuthResponseDecoder;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.util.List;

/// Asks a SOCKS5 proxy for a connection (RFC 1928), with a password if its URL has one (RFC 1929). As in Go, the proxy
/// looks up the target's name.
final class SocksHandshake extends ProxyHandshake {
  private static final String DECODER = "socks-decoder";

  private final HttpProxy proxy;
  private final String target;

  /// @param target `host:port`
  SocksHandshake(Promise<Channel> opened, HttpProxy proxy, String target) {
    super(opened);
    this.proxy = proxy;
    this.target = target;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    context.pipeline().addFirst(DECODER, new Socks5InitialResponseDecoder()).addFirst(Socks5ClientEncoder.DEFAULT);
    List<Socks5AuthMethod> methods =
        proxy.user() == null
            ? List.of(Socks5AuthMethod.NO_AUTH)
            : List.of(Socks5AuthMethod.NO_AUTH, Socks5AuthMethod.PASSWORD);
    context.writeAndFlush(new DefaultSocks5InitialRequest(methods));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) throws IOException {
    ReferenceCountUtil.release(message);
    require(message instanceof Socks5Message decoded && decoded.decoderResult().isSuccess(), "invalid response");
    switch (message) {
      case Socks5InitialResponse choice when choice.authMethod().equals(Socks5AuthMethod.NO_AUTH) -> connect(context);
      case Socks5InitialResponse choice -> {
        require(
            choice.authMethod().equals(Socks5AuthMethod.PASSWORD) && proxy.user() != null,
            "no acceptable authentication methods");
        Socks5Message login = new DefaultSocks5PasswordAuthRequest(proxy.user(), proxy.password());
        ask(context, login, new Socks5PasswordAuthResponseDecoder());
      }
      case Socks5PasswordAuthResponse login -> {
        require(login.status().isSuccess(), "username/password authentication failed");
        connect(context);
      }
      default -> {
        Socks5CommandResponse result = (Socks5CommandResponse) message;
        require(result.status().isSuccess(), result.status().toString());
        context.pipeline().remove(Socks5ClientEncoder.DEFAULT).remove(DECODER);
        succeed(context);
      }
    }
  }

  private void connect(ChannelHandlerContext context) {
    int colon = target.lastIndexOf(':');
    String host = target.substring(0, colon);
    int port = Integer.parseInt(target.substring(colon + 1));
    Socks5AddressType type =
        NetUtil.isValidIpV4Address(host)
            ? Socks5AddressType.IPv4
            : NetUtil.isValidIpV6Address(host) ? Socks5AddressType.IPv6 : Socks5AddressType.DOMAIN;
    Socks5Message request = new DefaultSocks5CommandRequest(Socks5CommandType.CONNECT, type, host, port);
    ask(context, request, new Socks5CommandResponseDecoder());
  }

  private static void ask(ChannelHandlerContext context, Socks5Message request, ChannelHandler responseDecoder) {
    context.pipeline().replace(DECODER, DECODER, responseDecoder);
    context.writeAndFlush(request);
  }

  private static void require(boolean condition, String failure) throws IOException {
    if (!condition) {
      throw new IOException("socks connect: " + failure);
    }
  }
}

package dev.kvorum.proxy;

import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.Endpoint;
import dev.kvorum.server.net.Entrance;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.net.HostNames;
import dev.kvorum.server.net.Listener;
import dev.kvorum.server.net.TcpDial;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A TCP proxy that forwards each connection on one address to a member. It does not read the traffic, so TLS is end to
/// end.
public final class TcpGateway {
  private static final Logger LOG = LoggerFactory.getLogger(TcpGateway.class);

  /// For a member to accept a connection, before the next is tried.
  private static final int DIAL_MILLIS = 5_000;

  private final Listener listener;
  private final Connections connections;
  private final Endpoints endpoints;
  private final Duration retry;
  /// Owns [#names].
  private final EventLoop home;
  private final HostNames names;

  /// @param listen port 0 for a free one
  /// @param retry how long an unreachable member is skipped
  /// @throws IOException when the address cannot be bound, or an endpoint is this gateway
  public TcpGateway(
      Endpoint listen, List<Endpoint> members, Duration retry, EventLoops loops, Connections connections)
      throws IOException {
    if (members.isEmpty()) {
      throw new IOException("no endpoints found");
    }
    this.connections = connections;
    this.endpoints = new Endpoints(members, retry.toNanos(), System::nanoTime);
    this.retry = retry;
    this.home = loops.next();
    this.names = new HostNames(home);
    InetAddress address = listen.host().isEmpty() ? null : InetAddress.getByName(listen.host());
    this.listener = Listener.bind(new InetSocketAddress(address, listen.port()), loops, connections);
    try {
      for (Endpoint member : members) {
        if (isHere(new InetSocketAddress(member.host(), member.port()))) {
          throw new IOException(
              "SRV or endpoint (" + member + ") should not resolve to the gateway listen addr (" + listen + ")");
        }
      }
    } catch (IOException e) {
      listener.stop();
      throw e;
    }
  }

  /// Whether `target` is this gateway, which would connect to itself until it runs out of descriptors.
  private boolean isHere(InetSocketAddress target) {
    InetSocketAddress own = listener.address();
    InetAddress address = target.getAddress();
    if (address == null || target.getPort() != own.getPort()) {
      return false;
    }
    return own.getAddress().isAnyLocalAddress() ? isOfThisHost(address) : address.equals(own.getAddress());
  }

  private static boolean isOfThisHost(InetAddress address) {
    try {
      return address.isAnyLocalAddress()
          || address.isLoopbackAddress()
          || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException unknown) {
      return false;
    }
  }

  public InetSocketAddress address() {
    return listener.address();
  }

  /// Begins to accept connections.
  public void start() {
    LOG.atInfo()
        .addKeyValue("endpoints", endpoints.all().stream().map(Endpoint::toString).toList())
        .log("ready to proxy client requests");
    listener.serve(Entrance.OPEN, pipeline -> serve(pipeline.channel()));
  }

  private void serve(Channel client) {
    client.config().setAutoRead(false);
    client.pipeline().addLast(new Ending());
    dial(client, endpoints.next().iterator());
  }

  /// Tries one member after the other.
  private void dial(Channel client, Iterator<Endpoint> order) {
    if (!order.hasNext() || !client.isActive()) {
      client.close();
      return;
    }
    Endpoint next = order.next();
    home.execute(
        () ->
            names
                .addressesOf(next.host())
                .addListener(found -> client.eventLoop().execute(() -> dial(client, next, found, order))));
  }

  /// @param found the addresses of `next`
  private void dial(Channel client, Endpoint next, Future<? super InetAddress[]> found, Iterator<Endpoint> order) {
    if (!found.isSuccess()) {
      failed(next, found.cause());
      dial(client, order);
      return;
    }
    Bootstrap bootstrap =
        new Bootstrap()
            .group(client.eventLoop())
            .channel(NioSocketChannel.class)
            .option(ChannelOption.AUTO_READ, false)
            .option(ChannelOption.SO_KEEPALIVE, true)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, DIAL_MILLIS);
    List<InetSocketAddress> addresses = TcpDial.order((InetAddress[]) found.getNow(), next.port());
    Future<Channel> dialled =
        TcpDial.connect(client.eventLoop(), addresses, address -> bootstrap.handler(new Ending()).connect(address));
    dialled.addListener(
        done -> {
          if (!done.isSuccess()) {
            failed(next, done.cause());
            dial(client, order);
          // the name may have changed its address since the start
          } else if (isHere((InetSocketAddress) dialled.getNow().remoteAddress())) {
            Connections.cut(dialled.getNow());
            failed(next, new IOException("it leads back here"));
            dial(client, order);
          } else {
            reached(next);
            Relay.join(client, dialled.getNow());
          }
        });
  }

  /// Peers may reset a connection at any time.
  private static final class Ending extends ChannelInboundHandlerAdapter {
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      context.close();
    }
  }

  private void failed(Endpoint member, Throwable why) {
    if (endpoints.failed(member)) {
      LOG.atWarn()
          .addKeyValue("address", member.toString())
          .addKeyValue("interval", retry)
          .addKeyValue("error", why.getMessage())
          .log("deactivated endpoint");
    }
  }

  private void reached(Endpoint member) {
    if (endpoints.reached(member)) {
      LOG.atInfo().addKeyValue("address", member.toString()).log("activated");
    }
  }

  /// Releases the address and closes all connections.
  public void stop() {
    listener.stop();
    connections.cutAll();
  }
}

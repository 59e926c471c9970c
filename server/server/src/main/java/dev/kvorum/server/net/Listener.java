package dev.kvorum.server.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// A listening port or unix socket. It is bound once, at the very start, and released at the end.
///
/// Connections before [#serve] wait in the kernel's backlog, so a starting member appears slow and not absent.
public final class Listener {
  private final Connections connections;
  private final Channel socket;
  private final SocketAddress address;
  private volatile Consumer<Channel> service = Channel::close;

  private Listener(SocketAddress wanted, EventLoops loops, Connections connections, boolean shared)
      throws IOException {
    this.connections = connections;
    boolean isPort = wanted instanceof InetSocketAddress;
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(loops)
            .channel(isPort ? NioServerSocketChannel.class : NioServerDomainSocketChannel.class)
            .option(ChannelOption.AUTO_READ, false)
            .option(ChannelOption.ALLOCATOR, loops.allocator())
            .childOption(ChannelOption.ALLOCATOR, loops.allocator())
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel connection) {
                    accepted(connection);
                  }
                });
    if (shared && isPort) {
      bootstrap.option(NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT), true);
    }
    ChannelFuture bound = bootstrap.bind(wanted).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(bound.cause().getMessage(), bound.cause());
    }
    this.socket = bound.channel();
    this.address =
        wanted instanceof InetSocketAddress port
            ? new InetSocketAddress(port.getAddress(), ((InetSocketAddress) socket.localAddress()).getPort())
            : wanted;
  }

  /// Binds an address; port 0 for a free one.
  ///
  /// @param connections to which each accepted connection is added
  /// @throws IOException when the bind fails
  public static Listener bind(InetSocketAddress address, EventLoops loops, Connections connections)
      throws IOException {
    return new Listener(address, loops, connections, false);
  }

  /// Binds a TCP address or a unix socket.
  ///
  /// @param shared whether other processes may listen on the same port (`SO_REUSEPORT`)
  public static Listener bind(SocketAddress address, EventLoops loops, Connections connections, boolean shared)
      throws IOException {
    return new Listener(address, loops, connections, shared);
  }

  /// The bound address, with the port that the kernel chose for port 0. Not for unix sockets.
  public InetSocketAddress address() {
    return (InetSocketAddress) address;
  }

  public boolean isPort() {
    return address instanceof InetSocketAddress;
  }

  /// Accepts connections from now on.
  ///
  /// @param entrance what each has to pass first
  /// @param service adds what serves one to its pipeline
  public void serve(Entrance entrance, Consumer<ChannelPipeline> service) {
    this.service = connection -> entrance.admit(connection, () -> service.accept(connection.pipeline()));
    socket.config().setAutoRead(true);
  }

  /// Lets further connections wait in the backlog, until the next [#serve].
  public void pause() {
    socket.config().setAutoRead(false);
  }

  /// Stops accepting. The address may stay bound for a moment.
  public void refuse() {
    socket.close().awaitUninterruptibly();
  }

  /// Stops accepting, and returns when the address is released.
  public void stop() {
    refuse();
    // A selector releases a closed socket only at its next select. That comes before a task that the loop itself has
    // scheduled, but not always before one from another thread.
    EventLoop loop = socket.eventLoop();
    Future<?> afterSelect =
        loop.submit(() -> loop.schedule(() -> {}, 0, TimeUnit.MILLISECONDS)).syncUninterruptibly().getNow();
    afterSelect.awaitUninterruptibly();
  }

  private void accepted(Channel connection) {
    ReadSize.addTo(connection);
    connections.opened(connection);
    service.accept(connection);
  }
}

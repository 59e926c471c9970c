package dev.kvorum.server.net;

import dev.kvorum.api.net.Addresses;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Connects to the first address of a host that answers (RFC 8305), without blocking. Owned by one loop.
///
/// The next attempt begins when an attempt has failed, or after [Addresses#FALLBACK_DELAY_MILLIS]. Earlier attempts
/// continue beside it.
public final class TcpDial {
  private final EventLoop loop;
  private final List<? extends SocketAddress> addresses;
  private final Function<SocketAddress, ChannelFuture> attempt;
  private final List<ChannelFuture> attempts = new ArrayList<>();
  private final Promise<Channel> connected;
  private int failures;

  private TcpDial(
      EventLoop loop, List<? extends SocketAddress> addresses, Function<SocketAddress, ChannelFuture> attempt) {
    this.loop = loop;
    this.addresses = addresses;
    this.attempt = attempt;
    this.connected = loop.newPromise();
  }

  /// The addresses of a host in the order in which they are tried.
  public static List<InetSocketAddress> order(InetAddress[] addresses, int port) {
    return Addresses.interleave(addresses).stream().map(address -> new InetSocketAddress(address, port)).toList();
  }

  /// Call it on `loop`.
  ///
  /// @param addresses at least one
  /// @param attempt connects a new channel of `loop` within a timeout, as Netty's `Bootstrap` does
  /// @return fails with the failure of the first address, if all have failed
  public static Future<Channel> connect(
      EventLoop loop, List<? extends SocketAddress> addresses, Function<SocketAddress, ChannelFuture> attempt) {
    TcpDial dial = new TcpDial(loop, addresses, attempt);
    dial.begin(0);
    return dial.connected;
  }

  private void begin(int index) {
    if (connected.isDone() || index != attempts.size() || index == addresses.size()) {
      return;
    }
    ChannelFuture connecting = attempt.apply(addresses.get(index));
    attempts.add(connecting);
    if (index + 1 < addresses.size()) {
      loop.schedule(() -> begin(index + 1), Addresses.FALLBACK_DELAY_MILLIS, TimeUnit.MILLISECONDS);
    }
    connecting.addListener(
        ignored -> {
          if (loop.inEventLoop()) {
            ended(connecting);
          } else { // Netty reports on another thread that it could not open a socket
            loop.execute(() -> ended(connecting));
          }
        });
  }

  private void ended(ChannelFuture connecting) {
    if (connected.isDone()) {
      return;
    }
    if (connecting.isSuccess()) {
      connected.setSuccess(connecting.channel());
      attempts.stream()
          .filter(other -> other != connecting && other.channel().isOpen())
          .forEach(other -> other.channel().close());
    } else if (++failures == addresses.size()) {
      connected.setFailure(attempts.getFirst().cause());
    } else {
      begin(attempts.size());
    }
  }
}

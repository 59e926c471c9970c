package dev.kvorum.proxy;

import dev.kvorum.server.config.ProxyConfig;
import dev.kvorum.server.net.Connections;
import io.grpc.Status;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps a connection to one member, and dials again when it is lost. Owned by one loop; any thread may call it.
final class UpstreamChannel {
  private static final long RETRY_MILLIS_MIN = 50;
  private static final long RETRY_MILLIS_MAX = 1_000;

  private final UpstreamDialer dialer;
  private final ProxyConfig config;
  private final EventLoop loop;
  private final ChannelGroup sockets;
  private final Runnable changed;
  private volatile @Nullable UpstreamConnection connection;
  private volatile @Nullable Status failure;
  private volatile boolean isRetired;
  private volatile long pingNanos;
  private long retryMillis = RETRY_MILLIS_MIN;

  /// @param sockets gets every connection, which may outlive this channel
  /// @param changed runs when [#connection] or [#failure] has changed
  UpstreamChannel(UpstreamDialer dialer, ProxyConfig config, EventLoop loop, ChannelGroup sockets, Runnable changed) {
    this.dialer = dialer;
    this.config = config;
    this.loop = loop;
    this.sockets = sockets;
    this.changed = changed;
    this.pingNanos = UpstreamKeepAlive.firstIntervalNanos(config);
  }

  UpstreamDialer dialer() {
    return dialer;
  }

  /// Null while the member takes no calls.
  @Nullable UpstreamConnection connection() {
    return connection;
  }

  /// Why the last attempt to connect has failed; null if it has not.
  @Nullable Status failure() {
    return failure;
  }

  /// The time between two pings of the next connection. As in grpc-go, it doubles whenever the member asks for fewer.
  long pingNanos() {
    return pingNanos;
  }

  void start() {
    loop.execute(this::dial);
  }

  /// Closes the connection after its calls have ended.
  void retire() {
    isRetired = true;
    loop.execute(
        () -> {
          UpstreamConnection open = connection;
          if (open != null) {
            open.closeWhenIdle();
          }
        });
  }

  private void dial() {
    if (!isRetired) {
      Future<Channel> dialled = dialer.dial(loop);
      dialled.addListener(_ -> dialled(dialled));
    }
  }

  private void dialled(Future<Channel> dialled) {
    if (!dialled.isSuccess()) {
      ended(String.valueOf(dialled.cause().getMessage()));
    } else if (isRetired) {
      Connections.cut(dialled.getNow());
    } else {
      sockets.add(dialled.getNow());
      new UpstreamConnection(dialled.getNow(), dialer, this::connected, this::ended).start(config, pingNanos);
    }
  }

  private void connected(UpstreamConnection ready) {
    if (isRetired) {
      ready.closeWhenIdle();
      return;
    }
    connection = ready;
    failure = null;
    retryMillis = RETRY_MILLIS_MIN;
    changed.run();
  }

  private void ended(String why) {
    if (connection == null) {
      failure = Status.UNAVAILABLE.withDescription("cannot connect to " + dialer.address() + ": " + why);
    }
    connection = null;
    if (why.equals(UpstreamConnection.TOO_MANY_PINGS)) {
      pingNanos = 2 * Math.min(pingNanos, Long.MAX_VALUE / 2);
    }
    if (!isRetired && !loop.isShuttingDown()) {
      loop.schedule(this::dial, retryMillis, TimeUnit.MILLISECONDS);
      retryMillis = Math.min(2 * retryMillis, RETRY_MILLIS_MAX);
    }
    changed.run();
  }
}

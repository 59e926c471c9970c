package dev.kvorum.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import jdk.net.ExtendedSocketOptions;

/// The open connections of some listeners. Any thread.
///
/// TCP keepalive has etcd's settings, so a dead peer is detected after two and a half minutes instead of two hours. The
/// number of connections is limited to leave descriptors for files, because a member stops if it cannot create a WAL
/// segment.
public final class Connections {
  /// The descriptors that etcd reserves for everything except client connections.
  public static final int DESCRIPTORS_KEPT = 150;

  private static final int SILENT_SECONDS = 30;
  private static final int PROBE_SECONDS = 15;
  private static final int PROBES = 9;

  /// At a stop, the time that a new connection has left for its handshake and its first bytes.
  private static final long FIRST_BYTES_MILLIS = 100;

  private final Set<Channel> open = ConcurrentHashMap.newKeySet();
  /// Listeners that wait for a connection to go before they accept the next.
  private final Set<Channel> full = ConcurrentHashMap.newKeySet();
  private final int openMax;
  private volatile boolean ended;

  private Connections(int openMax) {
    this.openMax = openMax;
  }

  /// @param descriptorsMax how many files and sockets the process may have open; 0 if the system does not tell
  public static Connections within(long descriptorsMax) {
    if (descriptorsMax == 0) {
      return unlimited();
    }
    return new Connections((int) Math.clamp(descriptorsMax - DESCRIPTORS_KEPT, 1, Integer.MAX_VALUE));
  }

  /// For ports that must be reachable however many clients there are.
  public static Connections unlimited() {
    return new Connections(Integer.MAX_VALUE);
  }

  /// Takes in a connection that its listener has just accepted.
  public void opened(Channel connection) {
    connection.config().setOption(ChannelOption.SO_KEEPALIVE, true);
    connection.config().setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), SILENT_SECONDS);
    connection.config().setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), PROBE_SECONDS);
    connection.config().setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), PROBES);
    open.add(connection);
    connection.closeFuture().addListener(closed -> closed(connection));
    if (open.size() >= openMax) {
      connection.parent().config().setAutoRead(false);
      full.add(connection.parent());
      acceptIfThereIsRoom();
    }
    if (ended) {
      cut(connection);
    }
  }

  private void closed(Channel connection) {
    open.remove(connection);
    acceptIfThereIsRoom();
  }

  private void acceptIfThereIsRoom() {
    if (!full.isEmpty() && open.size() < openMax) {
      for (Channel listener : List.copyOf(full)) {
        full.remove(listener);
        listener.config().setAutoRead(true);
      }
    }
  }

  /// Tells the clients to send no more requests. Each connection closes when its running requests are complete.
  public void drain() {
    open.forEach(connection -> connection.eventLoop().execute(() -> drain(connection)));
  }

  private static void drain(Channel connection) {
    Runnable lastTry =
        () -> {
          if (!Drainable.tryDrain(connection)) {
            cut(connection);
          }
        };
    if (!Drainable.tryDrain(connection)) {
      connection.eventLoop().schedule(lastTry, FIRST_BYTES_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /// Waits until all connections are closed, or until the time is over. Not on an event loop.
  ///
  /// @param silenceNanos a connection whose client sends nothing for this time is closed
  public void awaitClosed(long silenceNanos, long timeoutNanos) throws InterruptedException {
    long deadline = System.nanoTime() + timeoutNanos;
    List<Channel> all = List.copyOf(open);
    all.forEach(connection -> connection.eventLoop().execute(() -> SilenceTimeout.start(connection, silenceNanos)));
    for (Channel connection : all) {
      connection.closeFuture().await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }

  /// Closes all connections, and any later ones, at once. Clients treat a lost connection as "unavailable", but a reset
  /// stream as "cancelled".
  public void cutAll() {
    ended = true;
    cutOpen();
  }

  /// Closes those that are open now, without waiting for their event loops.
  public void cutOpen() {
    open.forEach(Connections::cut);
  }

  /// Closes those that are open now. Not on an event loop.
  public void cutOpenAndWait() {
    List<Channel> all = List.copyOf(open);
    all.forEach(Connections::cut);
    all.forEach(connection -> connection.closeFuture().awaitUninterruptibly());
  }

  /// Closes it at once. No handler of its pipeline can delay that.
  public static void cut(Channel connection) {
    if (connection.eventLoop().inEventLoop()) {
      connection.unsafe().close(connection.voidPromise());
    } else {
      connection.eventLoop().execute(() -> connection.unsafe().close(connection.voidPromise()));
    }
  }
}

package dev.kvorum.rig;

import dev.kvorum.testing.Await;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A TCP relay in front of one loopback port. It delays, throttles or holds back the traffic of the server on that
/// port, or hides the server's crashes. TCP's own handshake is not delayed.
///
/// A member also receives Raft messages on connections that it has opened to the other members. Each Raft request names
/// the caller's relay in the header `X-PeerURLs`. [#throttle], [#delay] and [#cut] therefore cover these connections
/// too, if all members have relays and the peers use no TLS. Other calls, such as a forwarded lease renewal, have no
/// such header. They are covered only after [#coverConnectionsOf].
public final class Relay implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int BACKLOG = 1_024;
  private static final int BUFFER_BYTES = 16 << 10;
  private static final Pattern CALLER = Pattern.compile("(?i)\r\nX-PeerURLs: http://[\\d.]+:(\\d{1,5})");
  private static final Map<Integer, Relay> BY_PORT = new ConcurrentHashMap<>();

  private final int serverPort;
  private final UnaryOperator<OutputStream> filter;
  private final ServerSocket listener;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  /// Crashes that are over. A connection belongs to the process that ran when the connection was accepted.
  private final AtomicInteger crashes = new AtomicInteger();
  /// When the throttled link has carried all bytes that it was given.
  private final AtomicLong idleAtNanos = new AtomicLong(System.nanoTime());
  private volatile long delayNanos;
  private volatile @Nullable ChildProcess member;
  private volatile boolean crashing;
  private volatile long bytesPerSecond;
  private volatile CompletableFuture<Boolean> connected = CompletableFuture.completedFuture(true);

  /// @param rtt half of it delays each direction
  public Relay(int serverPort, Duration rtt) {
    this(serverPort, rtt, UnaryOperator.identity());
  }

  /// @param filter wraps each connection's stream to the server. An exception of that stream ends the connection
  public Relay(int serverPort, Duration rtt, UnaryOperator<OutputStream> filter) {
    this.serverPort = serverPort;
    this.delayNanos = rtt.toNanos() / 2;
    this.filter = filter;
    try {
      this.listener = new ServerSocket(0, BACKLOG, LOOPBACK);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    BY_PORT.put(port(), this);
    start(this::accept);
  }

  public int port() {
    return listener.getLocalPort();
  }

  /// Also covers the connections without the header that the process `member` opens to other relays. Needs Linux.
  public void coverConnectionsOf(ChildProcess member) {
    this.member = member;
  }

  /// Sets the round trip to the server. Between two members, the longer round trip of their relays applies.
  public void delay(Duration rtt) {
    delayNanos = rtt.toNanos() / 2;
  }

  /// Limits what the server receives on all connections together. 0 removes the limit.
  public void throttle(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /// Holds back all data from and to the server until [#reconnect]. The connections stay open.
  public void cut() {
    if (connected.isDone()) {
      connected = new CompletableFuture<>();
    }
  }

  public void reconnect() {
    connected.complete(true);
  }

  /// Closes the connections from and to the server, so that the data which a cut holds back is lost.
  public void dropConnections() {
    sockets.forEach(Relay::close);
  }

  /// Runs `crash`, which returns when the server's process has ended. A connection that exists during the crash, or is
  /// made before the server listens again, stays open and silent: the relay discards what the caller sends.
  public void hide(Runnable crash) {
    crashing = true;
    crash.run();
    crashes.incrementAndGet();
    crashing = false;
  }

  private boolean isImpaired() {
    return !connected.isDone() || delayNanos > 0 || bytesPerSecond > 0;
  }

  private static void start(Runnable task) {
    Thread.ofPlatform().daemon().name("relay").start(task);
  }

  private void accept() {
    try {
      while (true) {
        start(new Connection(listener.accept())::serve);
      }
    } catch (IOException e) {
      if (!listener.isClosed()) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /// Waits for as long as the throttled link takes to carry that many bytes to the server.
  private void pace(int bytes) {
    long rate = bytesPerSecond;
    if (rate > 0) {
      long now = System.nanoTime();
      Await.pause(idleAtNanos.updateAndGet(idle -> Math.max(idle, now) + bytes * 1_000_000_000L / rate) - now);
    }
  }

  private final class Connection {
    private final Socket caller;
    private final Socket server = new Socket();
    private final int crashesBefore = crashes.get();
    /// The caller's own relay, if the caller is a member.
    private volatile @Nullable Relay origin;

    private volatile boolean hasSearchedProcesses;

    Connection(Socket caller) {
      this.caller = caller;
      sockets.add(caller);
      sockets.add(server);
    }

    void serve() {
      try (caller;
          server) {
        try {
          server.connect(new InetSocketAddress(LOOPBACK, serverPort));
          server.setTcpNoDelay(true);
          caller.setTcpNoDelay(true);
          start(this::forwardAnswers);
          forward(caller.getInputStream(), filter.apply(server.getOutputStream()), true);
        } catch (IOException e) {
          boolean isRestarting = !server.isConnected() && crashesBefore > 0;
          if (isRestarting || hasCrashed()) {
            caller.getInputStream().transferTo(OutputStream.nullOutputStream());
          }
        }
      } catch (IOException _) {
        // the caller has left
      } finally {
        sockets.remove(caller);
        sockets.remove(server);
        Relay other = origin;
        if (other != null) {
          other.sockets.remove(caller);
          other.sockets.remove(server);
        }
      }
    }

    private void forwardAnswers() {
      try {
        forward(server.getInputStream(), caller.getOutputStream(), false);
      } catch (IOException _) {
        // a reset ends the connection as well
      }
      if (!hasCrashed()) {
        Relay.close(caller);
      }
    }

    private void forward(InputStream from, OutputStream to, boolean isToServer) throws IOException {
      byte[] buffer = new byte[BUFFER_BYTES];
      try (DelayLine line = new DelayLine(to)) {
        int count = from.read(buffer);
        if (isToServer && count > 0) {
          Matcher header = CALLER.matcher(new String(buffer, 0, count, StandardCharsets.ISO_8859_1));
          setOrigin(header.find() ? BY_PORT.get(Integer.parseInt(header.group(1))) : null);
        }
        for (; count >= 0; count = from.read(buffer)) {
          Relay other = findOrigin();
          connected.join();
          if (other != null) {
            other.connected.join();
          }
          Relay receiver = isToServer ? Relay.this : other;
          if (receiver != null) {
            receiver.pace(count);
          }
          line.write(buffer, count, other == null ? delayNanos : Math.max(delayNanos, other.delayNanos));
        }
      }
    }

    /// A search takes milliseconds of processor time, which the members need most after a fault. So it is put off until
    /// its result matters.
    private @Nullable Relay findOrigin() {
      boolean canSearch = origin == null && member != null && !hasSearchedProcesses;
      if (canSearch && BY_PORT.values().stream().anyMatch(Relay::isImpaired)) {
        setOrigin(relayOfCallingProcess());
        hasSearchedProcesses = true;
      }
      return origin;
    }

    private void setOrigin(@Nullable Relay found) {
      if (found != null) {
        found.sockets.add(caller);
        found.sockets.add(server);
        origin = found;
      }
    }

    private @Nullable Relay relayOfCallingProcess() {
      TcpSocket socket = TcpSocket.find(caller.getPort(), port());
      for (Relay relay : BY_PORT.values()) {
        ChildProcess candidate = relay.member;
        if (socket != null && candidate != null && socket.belongsTo(candidate)) {
          return relay;
        }
      }
      return null;
    }

    private boolean hasCrashed() {
      return crashing || crashes.get() != crashesBefore;
    }
  }

  private static void close(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    BY_PORT.remove(port(), this);
    close(listener);
    dropConnections();
    reconnect();
  }
}

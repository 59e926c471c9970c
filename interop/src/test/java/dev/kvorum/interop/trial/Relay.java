package dev.kvorum.interop.trial;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/// A TCP relay in front of one member's peer port, which hides the member's crashes from the other members.
///
/// A connection that exists during a crash, or is made before the member listens again, stays open and silent: the
/// relay discards what the caller sends, until the caller closes the connection.
final class Relay implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int BACKLOG = 128;

  private final int memberPort;
  private final UnaryOperator<OutputStream> filter;
  private final ServerSocket listener;
  private final Set<Socket> callers = ConcurrentHashMap.newKeySet();
  /// Crashes that are over. A connection belongs to the process that ran when the connection was accepted.
  private final AtomicInteger crashes = new AtomicInteger();
  private volatile boolean crashing;

  Relay(int memberPort) {
    this(memberPort, UnaryOperator.identity());
  }

  /// @param filter wraps each connection's stream to the server. An exception of that stream ends the connection
  Relay(int memberPort, UnaryOperator<OutputStream> filter) {
    this.filter = filter;
    this.memberPort = memberPort;
    try {
      this.listener = new ServerSocket(0, BACKLOG, LOOPBACK);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    start(this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  /// Runs `crash`, which returns when the member's process has ended.
  void hide(Runnable crash) {
    crashing = true;
    crash.run();
    crashes.incrementAndGet();
    crashing = false;
  }

  private static void start(Runnable task) {
    Thread.ofPlatform().daemon().name("relay").start(task);
  }

  private void accept() {
    try {
      while (true) {
        Socket caller = listener.accept();
        callers.add(caller);
        start(() -> serve(caller));
      }
    } catch (IOException e) {
      if (!listener.isClosed()) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private void serve(Socket caller) {
    int crashesBefore = crashes.get();
    try (caller;
        Socket member = new Socket()) {
      try {
        member.connect(new InetSocketAddress(LOOPBACK, memberPort));
        member.setTcpNoDelay(true);
        caller.setTcpNoDelay(true);
        start(() -> forwardAnswers(member, caller, crashesBefore));
        caller.getInputStream().transferTo(filter.apply(member.getOutputStream()));
      } catch (IOException e) {
        boolean isRestarting = !member.isConnected() && crashesBefore > 0;
        if (isRestarting || hasCrashedSince(crashesBefore)) {
          caller.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
      }
    } catch (IOException _) {
      // the caller has left
    } finally {
      callers.remove(caller);
    }
  }

  private void forwardAnswers(Socket member, Socket caller, int crashesBefore) {
    try {
      member.getInputStream().transferTo(caller.getOutputStream());
    } catch (IOException _) {
      // a reset ends the connection as well
    }
    if (!hasCrashedSince(crashesBefore)) {
      close(caller);
    }
  }

  private boolean hasCrashedSince(int crashesBefore) {
    return crashing || crashes.get() != crashesBefore;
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
    close(listener);
    callers.forEach(Relay::close);
  }
}

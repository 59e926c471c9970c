package dev.kvorum.api.net;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Connects to the first address of a host that answers (RFC 8305).
///
/// The next attempt begins when an attempt has failed, or after [Addresses#FALLBACK_DELAY_MILLIS]. Earlier attempts
/// continue beside it, each on its own thread.
public final class ConnectRace {
  private ConnectRace() {}

  /// Connects a socket. It ends within its own timeout, and when the socket is closed.
  public interface Attempt {
    void connect(Socket socket, InetAddress address) throws IOException;
  }

  /// @param failure null if the socket is connected
  private record Outcome(int index, @Nullable IOException failure) {}

  /// @throws IOException the failure of the first address, if all have failed
  public static Socket run(List<InetAddress> addresses, Attempt attempt) throws IOException {
    BlockingQueue<Outcome> outcomes = new LinkedBlockingQueue<>();
    List<Socket> sockets = new ArrayList<>();
    IOException failure = new IOException("no address");
    try {
      int failed = 0;
      while (failed < addresses.size()) {
        int index = sockets.size();
        if (index < addresses.size()) {
          Socket socket = new Socket(Proxy.NO_PROXY);
          InetAddress address = addresses.get(index);
          sockets.add(socket);
          Thread thread = new Thread(() -> outcomes.add(new Outcome(index, failureOf(attempt, socket, address))));
          thread.setName("dial-" + address.getHostAddress());
          thread.setDaemon(true);
          thread.start();
        }
        Outcome outcome = outcomes.poll(Addresses.FALLBACK_DELAY_MILLIS, TimeUnit.MILLISECONDS);
        if (outcome != null) {
          if (outcome.failure == null) {
            return sockets.remove(outcome.index);
          }
          failed++;
          failure = outcome.index == 0 ? outcome.failure : failure;
        }
      }
      throw failure;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("dial tcp: operation was canceled");
    } finally {
      for (Socket loser : sockets) {
        loser.close();
      }
    }
  }

  private static @Nullable IOException failureOf(Attempt attempt, Socket socket, InetAddress address) {
    try {
      attempt.connect(socket, address);
      return null;
    } catch (IOException e) {
      return e;
    } catch (RuntimeException e) {
      return new IOException(e.toString(), e);
    }
  }
}

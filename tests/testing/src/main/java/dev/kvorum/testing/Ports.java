package dev.kvorum.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Loopback ports for servers whose address must be known before they start, or must stay the same over a restart.
/// Other servers listen on port 0.
///
/// A reservation is a socket that is bound with `SO_REUSEADDR` and does not listen. Linux gives its port neither to
/// another socket that binds port 0 nor to an outgoing connection. A server can still listen on the port, because Java
/// and Go set `SO_REUSEADDR` on listeners. While no server listens, connections to the port are refused.
///
/// Other systems do not let a server bind such a port. There, the port is only known to be free at this moment.
public final class Ports {
  /// Keeps the sockets from being closed by the garbage collector.
  private static final Queue<Socket> RESERVATIONS = new ConcurrentLinkedQueue<>();

  private Ports() {}

  /// Reserves a port of 127.0.0.1 until this JVM ends.
  public static int reserve() {
    try {
      Socket socket = new Socket();
      RESERVATIONS.add(socket);
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      socket.setReuseAddress(true); // after the bind, so that the kernel picks a port that no other socket shares
      int port = socket.getLocalPort();
      if (!System.getProperty("os.name").equals("Linux")) {
        socket.close();
      }
      return port;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

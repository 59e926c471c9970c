package dev.kvorum.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;

/// A loopback port for a program that must know its URLs before it starts.
///
/// The reservation is a socket that is bound and does not listen. Linux lets a server with `SO_REUSEADDR` listen on the
/// same port, and gives the port to no other socket, even while the server is down. Other systems do not let the server
/// listen, so the reservation ends there before the start.
final class ReservedPort implements AutoCloseable {
  private static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");
  private static final String HOST = "127.0.0.1";
  private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

  private final Socket socket = new Socket();
  private final int port;

  ReservedPort() {
    try {
      socket.bind(new InetSocketAddress(HOST, 0));
      socket.setReuseAddress(true); // after the bind, so that the kernel picks a port that no other socket shares
      port = socket.getLocalPort();
    } catch (IOException e) {
      close();
      throw new UncheckedIOException("cannot reserve a port of " + HOST, e);
    }
  }

  URI url() {
    return URI.create("http://" + HOST + ":" + port);
  }

  void handOver() {
    if (!IS_LINUX) {
      close();
    }
  }

  boolean acceptsConnections() {
    try (Socket probe = new Socket(Proxy.NO_PROXY)) {
      probe.connect(new InetSocketAddress(HOST, port), CONNECT_TIMEOUT_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

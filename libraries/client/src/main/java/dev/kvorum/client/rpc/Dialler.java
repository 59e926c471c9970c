package dev.kvorum.client.rpc;

import dev.kvorum.api.net.Addresses;
import dev.kvorum.api.net.ConnectRace;
import dev.kvorum.api.net.HttpProxy;
import dev.kvorum.api.net.NameCache;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Makes connections, directly or through the proxy in `HTTPS_PROXY`. By default it waits [#PATIENCE_MILLIS] for
/// each address of a host, and as long for a proxy's response.
final class Dialler {
  static final int PATIENCE_MILLIS = 10_000;
  private static final String FAILED = "transport: Error while dialing: ";

  private Dialler() {}

  /// @param tls for endpoints that leave it open whether they are encrypted, and for those that are; null for none
  /// @throws IOException in the words of etcd's client
  static Line dial(Endpoint endpoint, @Nullable Tls tls) throws IOException {
    return dial(endpoint, tls, System.getenv());
  }

  /// @param variables the environment, which may name a proxy
  static Line dial(Endpoint endpoint, @Nullable Tls tls, Map<String, String> variables) throws IOException {
    return dial(endpoint, tls, variables, PATIENCE_MILLIS);
  }

  /// @param millis the time limit of a TCP connection to one address
  static Line dial(Endpoint endpoint, @Nullable Tls tls, Map<String, String> variables, int millis) throws IOException {
    Tls used = tlsFor(endpoint, tls);
    Line line = attempt(endpoint, used, variables, millis, true);
    return line != null ? line : Objects.requireNonNull(attempt(endpoint, used, variables, millis, false));
  }

  static @Nullable Tls tlsFor(Endpoint endpoint, @Nullable Tls tls) {
    return switch (endpoint.security()) {
      case NONE -> null;
      case OPTIONAL -> tls;
      case TLS -> tls == null ? Tls.USUAL : tls;
    };
  }

  /// Connects without a handshake.
  static Socket open(Endpoint endpoint, Map<String, String> variables, int millis) throws IOException {
    try {
      return endpoint.path() == null ? connect(endpoint, variables, millis) : connect(endpoint.path());
    } catch (IOException e) {
      throw new IOException(FAILED + e.getMessage(), e.getCause());
    }
  }

  /// Returns null if the handshake of a [TlsLibrary] has failed.
  private static @Nullable Line attempt(
      Endpoint endpoint, @Nullable Tls tls, Map<String, String> variables, int millis, boolean triesLibrary)
      throws IOException {
    Socket socket = open(endpoint, variables, millis);
    try {
      Line line =
          tls == null
              ? new Line(socket.getInputStream(), socket.getOutputStream(), false, socket)
              : tls.secure(socket, endpoint.host(), triesLibrary);
      if (line == null) {
        socket.close();
      }
      return line;
    } catch (IOException | RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  private static Socket connect(String path) throws IOException {
    try {
      return new UnixSocket(path);
    } catch (IOException e) {
      throw new IOException("dial unix " + path + ": " + FailureText.of(e), e);
    }
  }

  private static Socket connect(Endpoint endpoint, Map<String, String> variables, int millis) throws IOException {
    String defect = endpoint.defect();
    if (defect != null) {
      throw new IOException("dial tcp: " + defect);
    }
    // tools without the variable do not load the class
    boolean named = variables.containsKey("HTTPS_PROXY") || variables.containsKey("https_proxy");
    HttpProxy proxy = named ? HttpProxy.forGrpc(variables, endpoint.host(), endpoint.port()) : null;
    if (proxy == null) {
      return connect(endpoint.host(), endpoint.port(), millis);
    }
    try {
      return tunnel(proxy, endpoint.authority(), millis);
    } catch (IOException e) {
      throw new IOException("HTTPS_PROXY " + proxy + ": " + FailureText.of(e), e);
    }
  }

  private static Socket tunnel(HttpProxy proxy, String target, int millis) throws IOException {
    byte[] request = proxy.connectRequest(target);
    Socket socket = connect(proxy.host(), proxy.port(), millis);
    try {
      socket.setSoTimeout(PATIENCE_MILLIS);
      socket.getOutputStream().write(request);
      InputStream in = socket.getInputStream();
      StringBuilder head = new StringBuilder();
      while (!HttpProxy.isTunnelOpen(head)) {
        int next = in.read();
        if (next < 0) {
          throw new EOFException();
        }
        head.append((char) next);
      }
      socket.setSoTimeout(0);
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  private static Socket connect(String host, int port, int millis) throws IOException {
    InetAddress[] addresses;
    try {
      addresses = NameCache.addressesOf(host);
    } catch (UnknownHostException e) {
      throw new IOException("dial tcp: lookup " + host + ": no such host", e);
    }
    if (addresses.length > 1) {
      return ConnectRace.run(Addresses.interleave(addresses), (socket, to) -> connect(socket, to, port, millis));
    }
    Socket socket = new Socket(Proxy.NO_PROXY); // looking for one costs a start ten milliseconds
    connect(socket, addresses[0], port, millis);
    return socket;
  }

  private static void connect(Socket socket, InetAddress address, int port, int millis) throws IOException {
    try {
      socket.setTcpNoDelay(true);
      socket.setKeepAlive(true);
      // the JDK would replace 0.0.0.0 with the address of the machine's name, on which the server may not listen
      InetAddress target = address.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : address;
      socket.connect(new InetSocketAddress(target, port), millis);
    } catch (IOException | IllegalArgumentException e) {
      socket.close();
      throw new IOException("dial tcp " + Addresses.join(address.getHostAddress(), port) + ": " + FailureText.of(e), e);
    }
  }
}

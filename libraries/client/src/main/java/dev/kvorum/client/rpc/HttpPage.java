package dev.kvorum.client.rpc;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLSocket;

/// The response to one HTTP request on a member's client port, which is dialled as for gRPC. For `etcdctl`.
///
/// @param body empty unless the status is 200
/// @param certificates the server's chain; empty without TLS
public record HttpPage(String body, List<X509Certificate> certificates) {
  private static final int BYTES_MAX = 16 << 20;

  /// Blocks without a time limit. On a virtual thread, an interrupt ends the call.
  ///
  /// @throws IOException if there is no connection
  public static HttpPage get(ClusterSettings settings, String endpoint, String path) throws IOException {
    Endpoint parsed = Endpoint.parse(endpoint);
    Tls tls = Dialler.tlsFor(parsed, settings.tls());
    try (Socket plain = Dialler.open(parsed, System.getenv(), Dialler.PATIENCE_MILLIS)) {
      if (tls == null) {
        return new HttpPage(request(plain, parsed, path), List.of());
      }
      SSLSocket secure = tls.secureForHttp1(plain, parsed.host());
      List<X509Certificate> chain =
          Arrays.stream(secure.getSession().getPeerCertificates()).map(X509Certificate.class::cast).toList();
      return new HttpPage(request(secure, parsed, path), chain);
    }
  }

  /// The body of HTTP/1.0 has no chunks, and ends with the connection.
  private static String request(Socket socket, Endpoint endpoint, String path) {
    try {
      String request = "GET " + path + " HTTP/1.0\r\nHost: " + endpoint.authority() + "\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      String response = new String(socket.getInputStream().readNBytes(BYTES_MAX), StandardCharsets.UTF_8);
      int headEnd = response.indexOf("\r\n\r\n");
      return headEnd >= 0 && response.startsWith(" 200", "HTTP/1.0".length()) ? response.substring(headEnd + 4) : "";
    } catch (IOException servesOnlyGrpc) {
      return "";
    }
  }
}

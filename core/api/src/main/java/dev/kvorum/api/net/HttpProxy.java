package dev.kvorum.api.net;

import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The proxy that the environment names for a connection, and the `CONNECT` exchange with it.
///
/// As in Go, gRPC uses `HTTPS_PROXY` with and without TLS. Other HTTP uses `HTTPS_PROXY` or `HTTP_PROXY`, by the scheme
/// of its URL. `NO_PROXY` exempts hosts. Each variable may also be spelled in lower case.
///
/// @param scheme in lower case; `http` if the variable has none
/// @param user null if the proxy's URL has no credentials
public record HttpProxy(String scheme, String host, int port, @Nullable String user, String password) {
  /// The longest response head that is read from a proxy.
  public static final int HEAD_BYTES_MAX = 16 << 10;

  private static final Pattern URL =
      Pattern.compile(
          "(?:(?<scheme>[A-Za-z][A-Za-z0-9+.-]*)://)?(?:(?<user>[^:/]*)(?::(?<password>[^/]*))?@)?"
              + "(?:\\[(?<address>[^\\]]+)\\]|(?<name>[^:/@\\s]+))(?::(?<port>[0-9]{1,5}))?(?:/.*)?");

  /// @return null for a direct connection
  public static @Nullable HttpProxy forGrpc(Map<String, String> variables, String host, int port) {
    return select(variables, "HTTPS_PROXY", host, port, true);
  }

  /// @return null for a direct connection
  public static @Nullable HttpProxy forHttp(Map<String, String> variables, boolean tls, String host, int port) {
    return select(variables, tls ? "HTTPS_PROXY" : "HTTP_PROXY", host, port, false);
  }

  /// Go ignores a variable that is not a URL. Without a port, grpc-go dials 443 whatever the scheme is.
  private static @Nullable HttpProxy select(
      Map<String, String> variables, String variable, String host, int port, boolean grpc) {
    Matcher url = URL.matcher(value(variables, variable));
    if (!url.matches() || NoProxy.covers(value(variables, "NO_PROXY"), host, port)) {
      return null;
    }
    String scheme = url.group("scheme") == null ? "http" : url.group("scheme").toLowerCase(Locale.ROOT);
    int usualPort = grpc || scheme.equals("https") ? 443 : scheme.startsWith("socks5") ? 1080 : 80;
    try {
      return new HttpProxy(
          scheme,
          url.group("name") == null ? url.group("address") : url.group("name"),
          url.group("port") == null ? usualPort : Integer.parseInt(url.group("port")),
          url.group("user") == null ? null : unescape(url.group("user")),
          url.group("password") == null ? "" : unescape(url.group("password")));
    } catch (IllegalArgumentException malformedEscape) {
      return null;
    }
  }

  private static String value(Map<String, String> variables, String name) {
    String value = variables.getOrDefault(name, "");
    return value.isEmpty() ? variables.getOrDefault(name.toLowerCase(Locale.ROOT), "") : value;
  }

  private static String unescape(String text) {
    return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  /// The value of the header `Proxy-Authorization`; null without credentials.
  public @Nullable String authorization() {
    return user == null
        ? null
        : "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
  }

  /// Asks for a tunnel. The proxy looks up the target's name.
  ///
  /// @param target `host:port`
  /// @throws IOException if `target` has a character that would end the request line
  public byte[] connectRequest(String target) throws IOException {
    if (target.chars().anyMatch(character -> character <= ' ')) {
      throw new IOException("invalid character in host name");
    }
    String authorization = authorization();
    String credentials = authorization == null ? "" : "Proxy-Authorization: " + authorization + "\r\n";
    return ("CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n" + credentials + "\r\n")
        .getBytes(StandardCharsets.UTF_8);
  }

  /// Whether the tunnel is open. Call it after each byte, because the bytes after the head belong to the target.
  ///
  /// @param head of the proxy's response, as far as it has arrived
  /// @throws IOException if the proxy refuses the tunnel, or does not speak HTTP
  public static boolean isTunnelOpen(StringBuilder head) throws IOException {
    int length = head.length();
    if (length > HEAD_BYTES_MAX) {
      throw new IOException("the response head is too long");
    }
    String end = head.substring(Math.max(0, length - 3));
    if (!end.equals("\n\r\n") && !end.endsWith("\n\n")) {
      return false;
    }
    String status = head.substring(0, head.indexOf("\n")).strip();
    if (!status.matches("HTTP/1\\.[01] +200( .*)?")) {
      throw new IOException("failed to do connect handshake, response: " + status.replaceAll("[^ -~]", "?"));
    }
    return true;
  }

  /// `host:port`. The credentials must not reach a log.
  @Override
  public String toString() {
    return Addresses.join(host, port);
  }
}

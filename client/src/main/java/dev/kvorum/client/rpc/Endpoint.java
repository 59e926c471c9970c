package dev.kvorum.client.rpc;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Where a member listens for clients, in the forms that etcd's tools take: `host:port`, a URL of http or https, or the
/// path of a socket behind `unix:` or `unixs:`.
///
/// @param text as it was given
/// @param host a name or an address, without brackets; of a unix socket the last part of its path, without a port: what
///     its certificate is made out to
/// @param port -1 when none was given
/// @param path of a unix socket, else null
/// @param security whether its connections are encrypted
record Endpoint(String text, String host, int port, @Nullable String path, Security security) {
  enum Security {
    NONE,
    /// When the client has been given anything to do it with.
    OPTIONAL,
    TLS
  }

  static Endpoint parse(String text) {
    int colon = text.indexOf(':');
    String scheme = colon < 0 ? "" : text.substring(0, colon).toLowerCase(Locale.ROOT);
    if (scheme.equals("unix") || scheme.equals("unixs")) {
      String path = text.substring(text.startsWith("://", colon) ? colon + 3 : colon + 1);
      String name = path.substring(path.lastIndexOf('/') + 1).replaceFirst(":[0-9]+$", "");
      return new Endpoint(text, name, -1, path, scheme.equals("unixs") ? Security.TLS : Security.OPTIONAL);
    }
    if (!text.startsWith("://", Math.max(colon, 0))) {
      return ofAddress(text, text, Security.OPTIONAL);
    }
    if (!scheme.equals("http") && !scheme.equals("https")) {
      return new Endpoint(text, text, -1, null, Security.TLS); // leads nowhere: a slip in `https` must not mean plain
    }
    String address = text.substring(colon + 3);
    int slash = address.indexOf('/');
    Security security = scheme.equals("https") ? Security.TLS : Security.NONE;
    return ofAddress(text, slash < 0 ? address : address.substring(0, slash), security);
  }

  private static Endpoint ofAddress(String text, String address, Security security) {
    int colon = address.lastIndexOf(':');
    boolean hasPort = colon >= 0 && colon > address.lastIndexOf(']') && address.indexOf(':') == colon
        || address.startsWith("[") && address.contains("]:");
    String host = hasPort ? address.substring(0, colon) : address;
    String port = hasPort ? address.substring(colon + 1) : "";
    boolean bracketed = host.startsWith("[") && host.endsWith("]");
    return new Endpoint(
        text,
        bracketed ? host.substring(1, host.length() - 1) : host,
        port.matches("[0-9]{1,5}") ? Integer.parseInt(port) : -1,
        null,
        security);
  }

  /// `host:port`, as HTTP/2's `:authority` has it.
  String authority() {
    if (path != null) {
      return "localhost";
    }
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + (port < 0 ? "" : ":" + port);
  }

  @Override
  public String toString() {
    return text;
  }
}

package dev.kvorum.client.rpc;

import dev.kvorum.api.net.Addresses;
import java.util.List;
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
  private static final int PORT_MAX = 65_535;

  enum Security {
    NONE,
    /// When the client has been given anything to do it with.
    OPTIONAL,
    TLS
  }

  /// One endpoint of a client, configured or learned from the cluster.
  ///
  /// @param configured the client's endpoints; see [Endpoints#requireTls]
  static Endpoint parse(String text, List<String> configured) {
    Endpoint own = parse(text);
    return Endpoints.requireTls(configured) ? new Endpoint(text, own.host, own.port, own.path, Security.TLS) : own;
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
    int end = colon + 3;
    while (end < text.length() && "/?#".indexOf(text.charAt(end)) < 0) {
      end++;
    }
    String authority = text.substring(colon + 3, end);
    String address = authority.substring(authority.lastIndexOf('@') + 1).replace("%25", "%");
    return ofAddress(text, address, scheme.equals("https") ? Security.TLS : Security.NONE);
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

  /// Why this endpoint can never be dialled, in Go's words; null if it is well-formed.
  @Nullable String defect() {
    if (path != null || port >= 0 && port <= PORT_MAX) {
      return null;
    }
    if (port > PORT_MAX) {
      return "address " + port + ": invalid port";
    }
    if (host.contains("://")) {
      return "address " + host + ": the scheme is not http, https, unix or unixs";
    }
    String address = text.replaceFirst("^\\w+://", "");
    if (address.contains(host + ":") || address.contains(host + "]:")) {
      return "address " + host + ": invalid port";
    }
    boolean tooManyColons = host.indexOf(':') >= 0 && text.indexOf('[') < 0;
    return "address " + host + (tooManyColons ? ": too many colons in address" : ": missing port in address");
  }

  /// `host:port`, as HTTP/2's `:authority` has it.
  String authority() {
    if (path != null) {
      return "localhost";
    }
    String name = host.isEmpty() ? "localhost" : host;
    return Addresses.bracketed(name) + (port < 0 ? "" : ":" + port);
  }

  @Override
  public String toString() {
    return text;
  }
}

package dev.kvorum.api.tls;

import dev.kvorum.api.net.Addresses;
import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;

/// The server name indication (SNI) for a host. By default, the JDK sends no name that lacks a dot or ends with one.
public final class ServerName {
  private ServerName() {}

  /// Unlike Go, this omits a name with an underscore. A Java server, such as Kvorum 0.1.0, ends the handshake on it.
  ///
  /// @return `host` without trailing dots (RFC 6066, section 3); no name for an address or an invalid DNS name
  public static List<SNIServerName> of(String host) {
    int end = host.length();
    while (end > 0 && host.charAt(end - 1) == '.') {
      end--;
    }
    try {
      return Addresses.parse(host) != null ? List.of() : List.of(new SNIHostName(host.substring(0, end)));
    } catch (IllegalArgumentException invalid) {
      return List.of();
    }
  }
}

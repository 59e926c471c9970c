package dev.kvorum.server.net;

import dev.kvorum.api.net.Addresses;
import java.io.IOException;

/// Where a member serves clients. The name is resolved for each connection, because addresses change.
///
/// @param host a name or an address, without brackets
public record Endpoint(String host, int port) {
  private static final int PORT_MAX = 65_535;

  /// @param place `host:port`
  /// @throws IOException when it is not
  public static Endpoint parse(String place) throws IOException {
    int colon = place.lastIndexOf(':');
    String host = colon < 0 ? "" : place.substring(0, colon);
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    } else if (host.indexOf(':') >= 0) {
      throw new IOException("address " + place + ": too many colons in address");
    }
    try {
      int port = Integer.parseInt(place.substring(colon + 1));
      if (colon >= 0 && port >= 0 && port <= PORT_MAX) {
        return new Endpoint(host, port);
      }
    } catch (NumberFormatException noPort) {
      // reported below
    }
    throw new IOException("address " + place + ": missing port in address");
  }

  @Override
  public String toString() {
    return Addresses.join(host, port);
  }
}

package dev.kvorum.api.net;

import java.net.InetAddress;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The hosts that are reached without a proxy: loopback, and those in `NO_PROXY`. The rules are those of Go's package
/// `httpproxy`. Names are compared as text and are never looked up.
final class NoProxy {
  private NoProxy() {}

  /// @param list entries separated by commas: `*`, a network in CIDR notation, or an address or a domain with an
  ///     optional port
  static boolean covers(String list, String host, int port) {
    InetAddress address = Addresses.parse(host);
    if (host.isEmpty() || host.equals("localhost") || address != null && address.isLoopbackAddress()) {
      return true;
    }
    for (String entry : list.toLowerCase(Locale.ROOT).split(",", -1)) {
      if (matches(entry.strip(), host.toLowerCase(Locale.ROOT), address, port)) {
        return true;
      }
    }
    return false;
  }

  private static boolean matches(String entry, String host, @Nullable InetAddress address, int port) {
    if (entry.equals("*")) {
      return true;
    }
    int slash = entry.indexOf('/');
    if (slash >= 0) {
      InetAddress network = Addresses.parse(entry.substring(0, slash));
      String bits = entry.substring(slash + 1);
      return address != null
          && network != null
          && bits.matches("[0-9]{1,3}")
          && contains(network.getAddress(), Integer.parseInt(bits), address.getAddress());
    }
    String name = entry;
    int colon = entry.lastIndexOf(':');
    boolean bracketed = entry.startsWith("[") && colon > 0 && entry.charAt(colon - 1) == ']';
    if (bracketed || colon >= 0 && colon == entry.indexOf(':')) {
      if (colon + 1 < entry.length() && !entry.substring(colon + 1).equals(Integer.toString(port))) {
        return false;
      }
      name = bracketed ? entry.substring(1, colon - 1) : entry.substring(0, colon);
    }
    if (address != null) {
      return address.equals(Addresses.parse(name));
    }
    String domain = name.startsWith("*.") ? name.substring(1) : name;
    return domain.startsWith(".")
        ? host.endsWith(domain)
        : !domain.isEmpty() && (host.equals(domain) || host.endsWith("." + domain));
  }

  private static boolean contains(byte[] network, int bits, byte[] address) {
    boolean same = network.length == address.length && bits <= network.length * Byte.SIZE;
    for (int bit = 0; same && bit < bits; bit++) {
      same = ((network[bit / Byte.SIZE] ^ address[bit / Byte.SIZE]) & (0x80 >> (bit % Byte.SIZE))) == 0;
    }
    return same;
  }
}

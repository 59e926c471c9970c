package dev.kvorum.api.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// IP addresses as text, and the order in which the addresses of a name are dialled. Nothing here asks a name server.
public final class Addresses {
  /// How long a connection attempt runs alone before the next address is tried beside it. Go waits as long.
  public static final int FALLBACK_DELAY_MILLIS = 300;

  private Addresses() {}

  /// @param text without brackets; the zone of an IPv6 address is ignored
  /// @return null if `text` is not an IP address
  public static @Nullable InetAddress parse(String text) {
    try {
      if (text.indexOf(':') < 0) {
        byte[] octets = octets(text);
        return octets == null ? null : InetAddress.getByAddress(octets);
      }
      int zone = text.indexOf('%');
      // the JDK never looks up a host in brackets
      return InetAddress.getByName("[" + (zone < 0 ? text : text.substring(0, zone)) + "]");
    } catch (UnknownHostException | IllegalArgumentException e) {
      return null;
    }
  }

  private static byte @Nullable [] octets(String text) {
    String[] numbers = text.split("\\.", -1);
    if (numbers.length != 4) {
      return null;
    }
    byte[] octets = new byte[4];
    for (int i = 0; i < octets.length; i++) {
      String number = numbers[i];
      boolean valid = !number.isEmpty() && number.length() <= 3 && (number.length() == 1 || number.charAt(0) != '0');
      for (int at = 0; valid && at < number.length(); at++) {
        valid = number.charAt(at) >= '0' && number.charAt(at) <= '9';
      }
      if (!valid || Integer.parseInt(number) > 255) {
        return null;
      }
      octets[i] = (byte) Integer.parseInt(number);
    }
    return octets;
  }

  /// The address as Go prints it (RFC 5952): in an IPv6 address, `::` replaces the first longest run of two or more
  /// zero groups. Without brackets and zone.
  public static String text(InetAddress address) {
    String full = address.getHostAddress().replaceFirst("%.*", "");
    for (int groups = 8; groups >= 2; groups--) {
      String zeros = ":" + "0:".repeat(groups);
      int at = (":" + full + ":").indexOf(zeros);
      if (at >= 0) {
        return full.substring(0, Math.max(0, at - 1)) + "::" + full.substring(Math.min(full.length(), at + 2 * groups));
      }
    }
    return full;
  }

  /// `host:port`, with brackets around an IPv6 address.
  public static String join(String host, int port) {
    return bracketed(host) + ":" + port;
  }

  /// `host` as a URL has it: an IPv6 address in brackets.
  public static String bracketed(String host) {
    return host.indexOf(':') < 0 ? host : "[" + host + "]";
  }

  /// The same addresses with IPv4 and IPv6 alternating, beginning with the first address (RFC 8305, section 4).
  public static List<InetAddress> interleave(InetAddress... addresses) {
    List<InetAddress> preferred = new ArrayList<>();
    List<InetAddress> others = new ArrayList<>();
    for (InetAddress address : addresses) {
      (address.getAddress().length == addresses[0].getAddress().length ? preferred : others).add(address);
    }
    for (int i = 0; i < others.size(); i++) {
      preferred.add(Math.min(2 * i + 1, preferred.size()), others.get(i));
    }
    return preferred;
  }
}

package dev.kvorum.grpc;

import dev.kvorum.client.rpc.SettingText;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The parsed address of an instance.
///
/// @param ip null if the host is a name
record HostAndPort(String host, @Nullable InetAddress ip, int port) {
  private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
  private static final String IPV4 = OCTET + "(?:\\." + OCTET + "){3}";
  private static final String IPV6 = "\\[\\p{XDigit}*:[\\p{XDigit}:.]+(?:%[\\w.-]+)?]";
  private static final String NAME = "(?![\\d.]+:)[\\w.-]{1,254}";
  private static final Pattern ADDRESS =
      Pattern.compile("(?<host>(?<ip>" + IPV4 + "|" + IPV6 + ")|" + NAME + "):(?<port>\\d{1,5})");

  /// Returns nothing if the address is invalid. Never asks DNS.
  static Optional<HostAndPort> parse(String address) {
    Matcher parts = ADDRESS.matcher(SettingText.trim(address));
    int port = parts.matches() ? Integer.parseInt(parts.group("port")) : 0;
    if (port < 1 || port > 65_535) {
      return Optional.empty();
    }
    String host = parts.group("host");
    try {
      return Optional.of(new HostAndPort(host, parts.group("ip") == null ? null : InetAddress.getByName(host), port));
    } catch (UnknownHostException invalidIpv6) {
      return Optional.empty();
    }
  }
}

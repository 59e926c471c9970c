package dev.kvorum.server.config;

import java.util.List;

/// The configuration of `etcd gateway start`.
///
/// @param listen `host:port`
/// @param endpoints `host:port` of each member, as far as they are not looked up
/// @param domain where they are looked up
/// @param retryNanos how long a member that could not be reached is skipped
public record GatewayConfig(String listen, List<String> endpoints, SrvDomain domain, long retryNanos) {
  /// @param words behind `gateway`
  static StartRequest read(List<String> words) {
    return new ServiceCommand("gateway", FlagTable.GATEWAY)
        .read(
            words,
            values ->
                new StartRequest.Forward(
                    new GatewayConfig(
                        values.text("listen-addr"),
                        values.strings("endpoints").stream().map(GatewayConfig::withoutScheme).toList(),
                        SrvDomain.of(values, "trusted-ca-file"),
                        values.number("retry-delay"))));
  }

  /// Users often paste URLs, so the scheme is removed.
  private static String withoutScheme(String endpoint) {
    int scheme = endpoint.indexOf("://");
    String place = scheme < 0 ? endpoint : endpoint.substring(scheme + 3);
    int slash = place.indexOf('/');
    return slash < 0 ? place : place.substring(0, slash);
  }
}

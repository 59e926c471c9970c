package dev.kvorum.server.config;

import java.util.List;

/// Where etcd keeps the keys of its configuration file, as its type errors name it.
final class GoStructs {
  /// Keys not here are in `configYAML.Config`.
  private static final List<String> JSON_KEYS =
      List.of(
          "listen-peer-urls", "listen-client-urls", "listen-client-http-urls", "initial-advertise-peer-urls",
          "advertise-client-urls", "listen-metrics-urls", "cors", "host-whitelist", "feature-gates");

  private GoStructs() {}

  /// The struct with the field of a key.
  static String ownerOf(String key) {
    if (key.contains("-transport-security.")) {
      return "securityConfig.configJSON";
    }
    if (key.endsWith("-transport-security") || JSON_KEYS.contains(key)) {
      return "configYAML.configJSON";
    }
    if (key.startsWith("discovery-config.client.secure.")) {
      return "SecureConfig.Config";
    }
    if (key.startsWith("discovery-config.client.auth.")) {
      return "AuthConfig.Config";
    }
    if (key.startsWith("discovery-config.client.")) {
      return "ConfigSpec.Config";
    }
    if (key.startsWith("discovery-config.")) {
      return "DiscoveryConfig.Config";
    }
    return key.startsWith("socket-options.") ? "SocketOpts.Config" : "configYAML.Config";
  }

  /// The type of a key that holds others.
  static String typeOf(String key) {
    return switch (key) {
      case "client-transport-security", "peer-transport-security" -> "embed.securityConfig";
      case "socket-options" -> "transport.SocketOpts";
      case "discovery-config" -> "v3discovery.DiscoveryConfig";
      case "discovery-config.client.secure" -> "clientv3.SecureConfig";
      case "discovery-config.client.auth" -> "clientv3.AuthConfig";
      default -> "clientv3.ConfigSpec";
    };
  }
}

package dev.kvorum.embed.settings;

import java.util.Set;

/// Which of etcd's flags mean what for an embedded member. Names have no dashes in front.
public final class FlagRules {
  private static final Set<String> OF_THE_PROCESS =
      Set.of("config-file", "help", "h", "version", "print-config", "memory-mlock", "warm-up-timeout", "enable-pprof");
  private static final Set<String> UNAVAILABLE = Set.of("enable-ui", "cluster-commands", "auth-identity-file");

  private static final Set<String> OF_REMOTE_PEERS =
      Set.of("listen-peer-urls", "initial-advertise-peer-urls", "initial-cluster", "initial-cluster-state");

  private static final Set<String> OF_CLIENT_LISTENERS =
      Set.of(
          "advertise-client-urls", "listen-client-http-urls", "auto-tls", "cert-file", "key-file", "trusted-ca-file",
          "client-cert-auth", "client-crl-file", "client-cert-allowed-hostname", "client-cert-file", "client-key-file");

  /// Several members would share the file or the port, or would leave each other.
  private static final Set<String> OF_ONE_MEMBER =
      Set.of("name", "wal-dir", "audit-log-path", "force-new-cluster", "listen-client-urls", "listen-metrics-urls");

  private FlagRules() {}

  /// @throws IllegalArgumentException if no embedded member can take the flag
  public static void requireSupported(String flag) {
    if (flag.isEmpty() || flag.startsWith("-") || flag.contains("=")) {
      throw new IllegalArgumentException(
          "\"" + flag + "\" is not the name of a flag; write it without dashes in front, such as \"max-txn-ops\"");
    }
    if (flag.startsWith("log-") || flag.equals("logger") || flag.equals("enable-log-rotation")) {
      throw new IllegalArgumentException(
          flag + " does not apply to an embedded member; configure the logger dev.kvorum in the application's logging");
    }
    if (flag.contains("distributed-tracing") || UNAVAILABLE.contains(flag)) {
      throw new IllegalArgumentException(flag + " is not available in an embedded member");
    }
    if (OF_THE_PROCESS.contains(flag)) {
      throw new IllegalArgumentException(flag + " concerns a whole process, and does not apply to an embedded member");
    }
  }

  /// Whether the flag makes the member one of a cluster of processes.
  static boolean meansRemotePeers(String flag) {
    return OF_REMOTE_PEERS.contains(flag) || flag.startsWith("discovery-") || flag.startsWith("peer-");
  }

  static boolean opensSockets(String flag) {
    return meansRemotePeers(flag) || flag.equals("listen-client-urls") || flag.equals("listen-metrics-urls");
  }

  static boolean needsClientListener(String flag) {
    return OF_CLIENT_LISTENERS.contains(flag);
  }

  static boolean needsOneMember(String flag) {
    return OF_ONE_MEMBER.contains(flag) || meansRemotePeers(flag);
  }

  static boolean namesFilesInDataDir(String flag) {
    return flag.equals("wal-dir") || flag.equals("auto-tls");
  }
}

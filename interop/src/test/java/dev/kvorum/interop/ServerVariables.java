package dev.kvorum.interop;

import dev.kvorum.testing.Tier;

/// The environment variables of the servers that the tests start.
public final class ServerVariables {
  private ServerVariables() {}

  /// Removes the settings of the test's own environment. In the CI tier it also turns the warm-up off, which takes
  /// seconds of processor time at each start. The real etcd ignores that variable.
  public static ProcessBuilder applyTo(ProcessBuilder server) {
    server.environment().keySet().removeIf(variable -> variable.startsWith("ETCD_"));
    if (Tier.current() == Tier.CI) {
      server.environment().put("ETCD_WARM_UP_TIMEOUT", "0s");
    }
    return server;
  }
}

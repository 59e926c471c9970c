package dev.kvorum.interop.twin;

import static dev.kvorum.testing.Arguments.word;

import java.time.Duration;

/// How the cluster of a [Scenario] is deployed.
///
/// @param member the one that the route leads to, and that a crowd loads. Clients reach the others directly
/// @param memoryMebibytes of each member and of a `grpc-proxy`, or [#NO_LIMIT]
/// @param sync the time of each sync on each member, besides a fault
record Setting(Route route, int member, int memoryMebibytes, Duration sync, Duration electionTimeout) {
  static final int NO_LIMIT = 0;

  boolean allows(long bytes) {
    return memoryMebibytes == NO_LIMIT || bytes <= (long) memoryMebibytes << 20;
  }

  @Override
  public String toString() {
    return "%s to m%d, %s, sync %d ms, election timeout %d ms"
        .formatted(
            word(route),
            member,
            memoryMebibytes == NO_LIMIT ? "no memory limit" : memoryMebibytes + " MiB",
            sync.toMillis(),
            electionTimeout.toMillis());
  }
}

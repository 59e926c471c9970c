package dev.kvorum.api.doctor;

import java.util.List;

/// A member's links to the other members, and the timeouts that depend on them.
public record NetworkFacts(List<Link> links, long heartbeatNanos, long electionNanos) {
  /// Of etcd and an older Kvorum.
  public static final NetworkFacts NONE = new NetworkFacts(List.of(), 0, 0);
  public static final int SETTLE_SECONDS = 5;

  /// @param isSettled whether `isUp` has not changed for [#SETTLE_SECONDS], and for an election timeout
  /// @param roundTripNanos the shortest of the recent ones
  public record Link(long to, boolean isUp, boolean isSettled, long roundTripNanos) {}

  boolean isKnown() {
    return electionNanos > 0;
  }
}

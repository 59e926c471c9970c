package dev.kvorum.api.doctor;

import java.util.List;

/// The clients that a member has delayed or refused in the last [#SECONDS], the worst first.
///
/// @param hasLackedLeader whether writes may have waited for a leader in that time
public record DelayFacts(List<Delay> delays, boolean hasLackedLeader) {
  public static final DelayFacts NONE = new DelayFacts(List.of(), false);
  public static final int SECONDS = 300;

  /// @param nanos the sum
  public record Waits(long count, long nanos) {
    long meanMillis() {
      return nanos / Math.max(1, count) / 1_000_000;
    }
  }

  /// The requests of one client, for one resource.
  ///
  /// @param client empty if the user may not see it, or if the row stands for many clients
  /// @param connection the one with most of the delay; can be empty
  public record Delay(
      String client, String resource, long refused, Waits waits, String connection, Waits ofConnection) {
    boolean isOfWrites() {
      return resource.equals("log") || resource.equals("apply");
    }

    /// For the middle of a sentence.
    String clientText() {
      return client.isEmpty() ? "a client" : "the client \"" + client + "\"";
    }
  }
}

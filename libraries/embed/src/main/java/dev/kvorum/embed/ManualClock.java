package dev.kvorum.embed;

import dev.kvorum.embed.member.HostedCluster;
import java.time.Duration;

/// The clock of a cluster that was built with [Kvorum.Builder#manualClock], and of the cluster's in-process clients.
/// Requests take no time on it. Thread-safe.
///
/// Only [#advance] and the start of a member move it. A start moves it as far as the member needs to become ready.
public final class ManualClock {
  private static final Duration ELAPSED_MAX = Duration.ofDays(36_500);

  private final HostedCluster cluster;

  ManualClock(HostedCluster cluster) {
    this.cluster = cluster;
  }

  /// Lets time pass, and returns when all that was due has happened: heartbeats, elections, the ends of leases, the
  /// renewals and retries of clients, and the delivery of watch events and listener calls.
  ///
  /// Every heartbeat in that time takes place, so the real time that this takes grows with `time`. A listener that
  /// blocks for five seconds is not waited for any longer.
  ///
  /// @throws IllegalArgumentException if `time` is negative, or would take the clock beyond a hundred years
  /// @throws KvorumException if the thread is interrupted; the clock has then moved by a part of `time`
  public void advance(Duration time) {
    if (time.isNegative() || time.compareTo(ELAPSED_MAX.minus(elapsed())) > 0) {
      throw new IllegalArgumentException("the clock moves forward, for at most a hundred years, not by " + time);
    }
    KvorumException.run("advance the clock", () -> cluster.scheduler().runUntil(() -> false, time.toNanos()));
    cluster.requireOpen();
  }

  /// How far the clock has moved since the cluster was built.
  public Duration elapsed() {
    return Duration.ofNanos(cluster.scheduler().nanos());
  }
}

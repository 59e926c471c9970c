package dev.kvorum.junit;

import java.time.Duration;

/// The manual clock of a test's members and of their clients. Time passes only in [#advance], and while a member
/// starts.
///
/// Only embedded members have a manual clock. They then have no [endpoints][EtcdCluster#endpoints()], because a client
/// on a socket would wait in real time.
public final class EtcdClock {
  private final EtcdCluster cluster;

  EtcdClock(EtcdCluster cluster) {
    this.cluster = cluster;
  }

  /// Moves time forward, and returns when all that became due has happened: for example heartbeats, elections, and the
  /// renewal and expiry of leases.
  ///
  /// @throws IllegalArgumentException if `time` is negative
  public void advance(Duration time) {
    cluster.backend().advance(time);
  }

  /// The time that has passed on this clock.
  public Duration elapsed() {
    return cluster.backend().elapsed();
  }
}

package dev.kvorum.client.rpc;

import java.util.List;

/// Runs the [Probes] of all connections once a second, while the client is in use. Guarded by the cluster's lock.
final class ProbeRounds {
  /// A client that has had no call for this many rounds sends nothing until its next call.
  private static final int IDLE_ROUNDS = 60;

  private final Cluster cluster;
  private int idleRounds;
  private boolean isRunning;

  ProbeRounds(Cluster cluster) {
    this.cluster = cluster;
  }

  void callBegun() {
    idleRounds = 0;
    if (!isRunning) {
      isRunning = true;
      cluster.after(0, this::round);
    }
  }

  private void round() {
    cluster.lock.lock();
    try {
      isRunning = cluster.ratesMembers() && idleRounds++ < IDLE_ROUNDS;
      if (isRunning) {
        probe(System.nanoTime());
        cluster.after(MemberRating.ROUND_NANOS, this::round);
      }
    } finally {
      cluster.lock.unlock();
    }
  }

  private void probe(long now) {
    List<Connection> connections = cluster.usableConnections();
    List<MemberRating> ratings = connections.stream().map(connection -> connection.probes().rating).toList();
    for (Connection connection : connections) {
      Probes probes = connection.probes();
      probes.round(now);
      if (probes.rating.shouldWatchMove(now, ratings)) {
        probes.moveWatches();
      }
      if (!connection.exchanges().stream().allMatch(Exchange::isProbe)) {
        idleRounds = 0;
      }
    }
  }
}

package dev.kvorum.client;

import dev.kvorum.client.rpc.Cluster;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Finds out now and then who belongs to the cluster, and lets the client use them all. The endpoints it was given
/// stay: they are the way back when all others are replaced at once.
record MemberLearner(Requests requests, Cluster cluster, List<String> given) {
  private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  void begin() {
    requests.scheduler().after(0, this::learn);
  }

  private void learn() {
    if (requests.isClosed().get()) {
      return;
    }
    try {
      Set<String> endpoints = new LinkedHashSet<>(given);
      for (Member member : new Members(requests).list()) {
        if (!member.isLearner()) {
          endpoints.addAll(member.clientUrls());
        }
      }
      cluster.turnTo(List.copyOf(endpoints));
    } catch (RequestException e) {
      // next time
    }
    requests.scheduler().after(PAUSE_NANOS, this::learn);
  }
}

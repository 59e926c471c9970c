package dev.kvorum.client;

import dev.kvorum.client.rpc.Cluster;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Periodically lists the cluster's members and adds them to the client's endpoints. The configured endpoints stay, in
/// case all other members are replaced at once.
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

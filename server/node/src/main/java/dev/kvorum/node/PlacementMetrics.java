package dev.kvorum.node;

import dev.kvorum.member.Member;
import dev.kvorum.member.metrics.Counter;
import dev.kvorum.member.metrics.Gauge;
import dev.kvorum.member.metrics.MetricFamily;
import dev.kvorum.member.metrics.MetricsRegistry;
import dev.kvorum.member.peer.Link;
import dev.kvorum.member.placement.Reason;
import dev.kvorum.state.membership.MemberIds;

/// The metrics of the leader transfers and of the links to the other members.
///
/// `etcd_network_active_peers` cannot stand in for the links: it has no series for a peer that was never reached.
final class PlacementMetrics {
  private final Member member;
  private final MetricFamily<Gauge> links;

  PlacementMetrics(MetricsRegistry registry, Member member) {
    this.member = member;
    this.links =
        registry.gauges(
            "kvorum_peer_link_up",
            "Whether the member Remote has answered in the last one and a half election timeouts.", "Local", "Remote");
    MetricFamily<Counter> transfers =
        registry.counters("kvorum_leader_transfers_total", "Leader transfers that this member has begun.", "reason");
    for (Reason reason : Reason.values()) {
      transfers.labels(reason.label()).readFrom(() -> member.placement().transfers().getOrDefault(reason, 0L));
    }
  }

  /// Before a scrape. A removed member loses its series.
  void refresh() {
    links.clear();
    for (Link link : member.peerView().links()) {
      links.labels(MemberIds.toHex(member.memberId()), MemberIds.toHex(link.to())).set(link.isUp());
    }
  }
}

package dev.kvorum.node;

import dev.kvorum.member.Member;
import dev.kvorum.member.metrics.Counter;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.metrics.Gauge;
import dev.kvorum.member.metrics.MetricFamily;
import dev.kvorum.node.metrics.MetricsPage;
import dev.kvorum.state.alarm.AlarmMember;
import dev.kvorum.state.membership.MemberIds;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Answers scrapes: brings up to date what shows as labels instead of values, then renders the page. Any thread;
/// scrapes are rare, so they take turns.
final class MetricsSource {
  private static final List<String> PEER_LABELS = List.of("To", "From", "Remote");

  private final EtcdMetrics metrics;
  private final Member member;
  private final MetricsPage page;
  private final @Nullable QuotaMetrics quotas;
  private final PlacementMetrics placement;
  private final Gauge inFlight;
  private final Counter answered;
  private final Set<List<String>> alarmsShown = new HashSet<>();

  MetricsSource(EtcdMetrics metrics, Member member, @Nullable QuotaMetrics quotas) {
    this.metrics = metrics;
    this.member = member;
    this.quotas = quotas;
    this.placement = new PlacementMetrics(metrics.registry(), member);
    this.page = new MetricsPage(metrics.registry());
    this.inFlight =
        metrics.registry().gauge("promhttp_metric_handler_requests_in_flight", "Scrapes being answered.");
    MetricFamily<Counter> byCode =
        metrics.registry().counters("promhttp_metric_handler_requests_total", "Scrapes, by HTTP status.", "code");
    byCode.labels("500");
    byCode.labels("503");
    this.answered = byCode.labels("200");
  }

  synchronized byte[] answer() {
    inFlight.increment();
    try {
      showAlarms();
      placement.refresh();
      dropRemovedPeers();
      if (quotas != null) {
        quotas.refresh();
      }
      metrics.authRevision.set(member.authRevision());
      return page.render();
    } finally {
      inFlight.decrement();
      answered.increment();
    }
  }

  /// etcd keeps their series. Here they would add up, because self-healing gives each replaced member a new ID.
  private void dropRemovedPeers() {
    Set<String> removed = member.membership().removedIds().stream().map(MemberIds::toHex).collect(Collectors.toSet());
    for (MetricFamily<?> family : metrics.registry().families()) {
      PEER_LABELS.forEach(label -> family.remove(label, removed));
    }
  }

  private void showAlarms() {
    Set<List<String>> raised = new HashSet<>();
    for (AlarmMember alarm : member.alarms()) {
      raised.add(List.of(Long.toHexString(alarm.memberId()), alarm.type().toString()));
    }
    alarmsShown.addAll(raised);
    for (List<String> labels : alarmsShown) {
      metrics.alarms.labels(labels.toArray(String[]::new)).set(raised.contains(labels));
    }
  }
}

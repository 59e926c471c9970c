package dev.kvorum.node;

import dev.kvorum.member.metrics.Counter;
import dev.kvorum.member.metrics.Gauge;
import dev.kvorum.member.metrics.MetricFamily;
import dev.kvorum.member.metrics.MetricsRegistry;
import dev.kvorum.member.request.Delays;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Resource;

/// What fair admission does, by resource. There is no label for the client, because clients are unlimited in number.
final class AdmissionMetrics {
  private AdmissionMetrics() {}

  static void addTo(MetricsRegistry registry, Fairness fairness) {
    registry
        .gauge("kvorum_admission_fair", "Whether fair admission is on. If not, requests wait in the order of arrival.")
        .set(fairness.isEnabled());
    MetricFamily<Gauge> waiting =
        registry.gauges("kvorum_admission_waiting_requests", "Requests that wait for their turn.", "resource");
    MetricFamily<Counter> delayed =
        registry.counters("kvorum_admission_delayed_total", "Requests that waited for a turn or a leader.", "resource");
    MetricFamily<Counter> seconds =
        registry.counters("kvorum_admission_delay_seconds_total", "The sum of the waits that have ended.", "resource");
    MetricFamily<Counter> refused =
        registry.counters(
            "kvorum_admission_refused_total",
            "Requests refused because their client had its share, or their turn would have come too late.", "resource");
    MetricFamily<Counter> dropped =
        registry.counters(
            "kvorum_admission_dropped_total", "Requests canceled or timed out before their turn.", "resource");
    Delays delays = fairness.delays();
    for (Resource resource : Resource.values()) {
      String label = resource.label();
      waiting.labels(label).readFrom(() -> delays.totals(resource).waiting());
      delayed.labels(label).readFrom(() -> delays.totals(resource).delayed());
      seconds.labels(label).readFrom(() -> delays.totals(resource).delayNanos() / 1e9);
      refused.labels(label).readFrom(() -> delays.totals(resource).refused());
      dropped.labels(label).readFrom(() -> delays.totals(resource).dropped());
    }
  }
}

package dev.kvorum.server.metrics;

import dev.kvorum.member.metrics.Gauge;
import dev.kvorum.member.metrics.MetricFamily;
import dev.kvorum.member.metrics.MetricsRegistry;
import java.util.List;
import java.util.function.Supplier;

/// A setting whose files are read again when they change.
///
/// @param setting the flag, without its dashes
/// @param error why the last valid content stays in use; empty if it does not. It may read files
public record Reloadable(String setting, Supplier<String> error) {
  public static void addTo(MetricsRegistry registry, List<Reloadable> all) {
    MetricFamily<Gauge> failed =
        registry.gauges(
            "kvorum_reload_failed",
            "Whether a TLS file, the identity file or an issuer's keys cannot be read again, so that older ones apply.",
            "setting");
    all.forEach(each -> failed.labels(each.setting()).readFrom(() -> each.error().get().isEmpty() ? 0.0 : 1.0));
  }
}

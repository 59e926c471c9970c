package dev.kvorum.embed.months;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.embed.member.ShiftedMember;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Checks that no counter of one member goes back, and that its periodic work goes on.
final class MetricsCheck {
  private static final String SCRUB_PASSES = "kvorum_scrub_passes_total";

  private final ShiftedMember member;
  private Map<String, Double> last;
  private long lastNanos;

  MetricsCheck(ShiftedMember member) {
    this.member = member;
    this.last = scrape(member);
    this.lastNanos = member.nanos();
  }

  /// By the name with its labels.
  static Map<String, Double> scrape(ShiftedMember member) {
    Map<String, Double> series = new TreeMap<>();
    new String(member.node().metricsPage(), StandardCharsets.UTF_8).lines()
        .filter(line -> !line.startsWith("#"))
        .forEach(
            line -> {
              int space = line.lastIndexOf(' ');
              series.put(line.substring(0, space), Double.parseDouble(line.substring(space + 1)));
            });
    return series;
  }

  void check(long revision) {
    Map<String, Double> now = scrape(member);
    now.forEach(
        (name, value) -> {
          boolean isCounter = name.matches("\\w+_(total|count|sum|bucket)\\b.*") && !name.startsWith("etcd_debugging_");
          assertThat(value).as("%s of %s", name, member).isBetween(isCounter ? last.getOrDefault(name, 0.0) : 0, 1e15);
        });
    long hours = Duration.ofNanos(member.nanos() - lastNanos).toHours();
    assertThat(valueOf(SCRUB_PASSES, now) - valueOf(SCRUB_PASSES, last))
        .as("scrub passes of %s", member)
        .isBetween(5.0 * hours, 6.0 * (hours + 1));
    assertThat(now)
        .containsEntry("etcd_debugging_mvcc_current_revision", (double) revision)
        .containsEntry("kvorum_backup_failures_total", 0.0)
        .containsEntry("kvorum_backup_gaps_total", 0.0)
        .containsEntry("kvorum_member_damaged", 0.0);
    assertThat(valueOf("kvorum_backup_lag_seconds", now)).isLessThan(3.0 * Cluster.BACKUP_INTERVAL.toSeconds());
    last = now;
    lastNanos = member.nanos();
  }

  private static double valueOf(String name, Map<String, Double> series) {
    return Objects.requireNonNull(series.get(name), name);
  }
}

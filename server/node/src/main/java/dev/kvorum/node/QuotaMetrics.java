package dev.kvorum.node;

import dev.kvorum.member.metrics.Counter;
import dev.kvorum.member.metrics.Gauge;
import dev.kvorum.member.metrics.MetricFamily;
import dev.kvorum.member.metrics.MetricsRegistry;
import dev.kvorum.member.quota.PrefixQuota;
import dev.kvorum.member.quota.QuotaStatus;
import dev.kvorum.member.quota.Quotas;
import java.util.List;

/// The metrics of the quotas by prefix. Only a member with `--quota-file` has them.
final class QuotaMetrics {
  private final Quotas quotas;
  private final MetricFamily<Gauge> usedBytes;
  private final MetricFamily<Gauge> usedKeys;
  private final MetricFamily<Gauge> limitBytes;
  private final MetricFamily<Gauge> limitKeys;
  private final MetricFamily<Gauge> warnOnly;
  private final MetricFamily<Counter> refusals;

  QuotaMetrics(MetricsRegistry registry, Quotas quotas) {
    this.quotas = quotas;
    usedBytes = registry.gauges("kvorum_quota_used_bytes", "The bytes that count towards a quota.", "prefix");
    usedKeys = registry.gauges("kvorum_quota_used_keys", "The keys under the prefix of a quota.", "prefix");
    limitBytes = registry.gauges("kvorum_quota_limit_bytes", "A quota's limit of bytes, if it has one.", "prefix");
    limitKeys = registry.gauges("kvorum_quota_limit_keys", "A quota's limit of keys, if it has one.", "prefix");
    warnOnly = registry.gauges("kvorum_quota_warn_only", "Whether a quota accepts writes above its limits.", "prefix");
    refusals = registry.counters("kvorum_quota_refusals_total", "The writes that a quota has refused.", "prefix");
    registry
        .gauge("kvorum_quota_file_invalid", "Whether the quota file cannot be reloaded, so that older quotas apply.")
        .readFrom(() -> quotas.fileError().isEmpty() ? 0.0 : 1.0);
  }

  /// Before a scrape. A quota that is no longer in the file loses its series.
  void refresh() {
    List.of(usedBytes, usedKeys, limitBytes, limitKeys, warnOnly, refusals).forEach(MetricFamily::clear);
    for (QuotaStatus status : quotas.status()) {
      PrefixQuota quota = status.quota();
      String prefix = quota.label();
      usedBytes.labels(prefix).set(status.used().bytes());
      usedKeys.labels(prefix).set(status.used().keys());
      warnOnly.labels(prefix).set(quota.isWarnOnly());
      refusals.labels(prefix).add(status.refusals());
      if (quota.bytesMax() != PrefixQuota.NO_LIMIT) {
        limitBytes.labels(prefix).set(quota.bytesMax());
      }
      if (quota.keysMax() != PrefixQuota.NO_LIMIT) {
        limitKeys.labels(prefix).set(quota.keysMax());
      }
    }
  }
}

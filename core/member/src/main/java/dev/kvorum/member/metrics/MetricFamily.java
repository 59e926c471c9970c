package dev.kvorum.member.metrics;

import dev.kvorum.env.Invariant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// All time series of one name, distinguished by label values. A family without labels has one series.
///
/// As in etcd, a labelled series appears after the first call of [#labels] for it. That call costs a hash look-up, so
/// hot paths keep its result.
public final class MetricFamily<M extends Metric> {
  /// More than a member needs itself. Clients choose some label values, so the number must be limited.
  static final int SERIES_MAX = 2_000;

  private final String name;
  private final String help;
  private final Metric.Type type;
  private final List<String> labelNames;
  private final Supplier<M> maker;
  private final ConcurrentHashMap<List<String>, M> series = new ConcurrentHashMap<>();

  MetricFamily(String name, String help, Metric.Type type, Supplier<M> maker, String... labelNames) {
    this.name = name;
    this.help = help;
    this.type = type;
    this.maker = maker;
    this.labelNames = List.of(labelNames);
  }

  public String name() {
    return name;
  }

  public String help() {
    return help;
  }

  public Metric.Type type() {
    return type;
  }

  /// In the order in which [#labels] takes their values.
  public List<String> labelNames() {
    return labelNames;
  }

  /// The series with these label values, made on first use. In a full family it is one that no page shows.
  public M labels(String... values) {
    M known = series.get(Arrays.asList(values));
    if (known != null) {
      return known;
    }
    Invariant.check(values.length == labelNames.size(), () -> name + " takes " + labelNames);
    List<String> key = Arrays.asList(values.clone());
    return series.size() < SERIES_MAX ? series.computeIfAbsent(key, absent -> maker.get()) : maker.get();
  }

  /// Removes all series.
  public void clear() {
    series.clear();
  }

  /// Removes the series in which the label has one of these values. The family need not have the label.
  public void remove(String labelName, Set<String> values) {
    int index = labelNames.indexOf(labelName);
    if (index >= 0) {
      series.keySet().removeIf(key -> values.contains(key.get(index)));
    }
  }

  public boolean isEmpty() {
    return series.isEmpty();
  }

  /// Visits the series there are, with their label values in [#labelNames] order; the order of series is arbitrary.
  public void forEach(BiConsumer<List<String>, M> visitor) {
    series.forEach(visitor);
  }
}

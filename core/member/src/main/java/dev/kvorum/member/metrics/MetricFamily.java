package dev.kvorum.member.metrics;

import dev.kvorum.env.Invariant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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
  private final ConcurrentHashMap<Key, M> series = new ConcurrentHashMap<>();

  /// Label values. A list would allocate iterators for each look-up.
  private static final class Key {
    final String[] values;

    Key(String[] values) {
      this.values = values;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Key key && Arrays.equals(values, key.values);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(values);
    }
  }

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
    M known = series.get(new Key(values));
    if (known != null) {
      return known;
    }
    Invariant.check(values.length == labelNames.size(), () -> name + " takes " + labelNames);
    Key key = new Key(values.clone());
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
      series.keySet().removeIf(key -> values.contains(key.values[index]));
    }
  }

  public boolean isEmpty() {
    return series.isEmpty();
  }

  /// Visits the series there are, with their label values in [#labelNames] order; the order of series is arbitrary.
  public void forEach(BiConsumer<List<String>, M> visitor) {
    series.forEach((key, metric) -> visitor.accept(Arrays.asList(key.values), metric));
  }
}

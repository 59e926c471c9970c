package dev.kvorum.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The CPU time of a put with and without a feature, in pairs of adjacent turns.
final class CostRatios {
  private final double target;
  private final List<Double> ratios = new ArrayList<>();
  private double onMicros;
  private double offMicros;

  CostRatios(double target) {
    this.target = target;
  }

  static String header(String feature, double target) {
    return "| load | %s, CPU-us/put | off, CPU-us/put | ratio | quartiles | range | target %.2f |%n%s"
        .formatted(feature, target, "|---|---|---|---|---|---|---|");
  }

  void add(double on, double off) {
    onMicros += on;
    offMicros += off;
    ratios.add(on / off);
  }

  /// The ratio of the sums. A median would hide work that falls into few turns.
  double ratio() {
    return onMicros / offMicros;
  }

  boolean meetsTarget() {
    return ratio() <= target;
  }

  String row(String load) {
    List<Double> sorted = ratios.stream().sorted().toList();
    int count = sorted.size();
    return String.format(
        Locale.ROOT,
        "| %s | %.1f | %.1f | **%.3f** | %.2f to %.2f | %.2f to %.2f | %s |",
        load, onMicros / count, offMicros / count, ratio(), sorted.get(count / 4),
        sorted.get(count - 1 - count / 4), sorted.getFirst(), sorted.getLast(), meetsTarget() ? "met" : "MISSED");
  }
}

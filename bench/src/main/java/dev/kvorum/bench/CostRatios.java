package dev.kvorum.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The CPU time of a put with and without checksums, in pairs of adjacent turns.
final class CostRatios {
  static final String HEADER =
      """
      | load | defaults, CPU-us/put | off, CPU-us/put | ratio | quartiles | range | target 1.05 |
      |---|---|---|---|---|---|---|""";

  private static final double TARGET = 1.05;

  private final List<Double> ratios = new ArrayList<>();
  private double checkedMicros;
  private double uncheckedMicros;

  void add(double checked, double unchecked) {
    checkedMicros += checked;
    uncheckedMicros += unchecked;
    ratios.add(checked / unchecked);
  }

  /// The ratio of the sums. A median would hide work that falls into few turns.
  double ratio() {
    return checkedMicros / uncheckedMicros;
  }

  boolean meetsTarget() {
    return ratio() <= TARGET;
  }

  String row(String load) {
    List<Double> sorted = ratios.stream().sorted().toList();
    int count = sorted.size();
    return String.format(
        Locale.ROOT,
        "| %s | %.1f | %.1f | **%.3f** | %.2f to %.2f | %.2f to %.2f | %s |",
        load, checkedMicros / count, uncheckedMicros / count, ratio(), sorted.get(count / 4),
        sorted.get(count - 1 - count / 4), sorted.getFirst(), sorted.getLast(), meetsTarget() ? "met" : "MISSED");
  }
}

package dev.kvorum.bench.recovery;

import dev.kvorum.bench.measure.CpuClock;
import dev.kvorum.bench.measure.MeasuredCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The CPU time of a put with and without a feature, in pairs of adjacent turns.
final class CostRatios {
  private final double target;
  private final List<Double> ratios = new ArrayList<>();
  private double onMicros;
  private double offMicros;

  interface Turn {
    /// @return the number of answered puts
    long run(MeasuredCluster cluster) throws IOException, InterruptedException;
  }

  CostRatios(double target) {
    this.target = target;
  }

  static String header(String feature, double target) {
    return "| load | %s, CPU-us/put | off, CPU-us/put | ratio | quartiles | range | target %.2f |%n%s"
        .formatted(feature, target, "|---|---|---|---|---|---|---|");
  }

  /// Measures and prints pairs of turns, in alternating order.
  void takeTurns(MeasuredCluster on, MeasuredCluster off, Turn turn, int pairs)
      throws IOException, InterruptedException {
    for (int i = 0; i < pairs; i++) {
      boolean isOnFirst = i % 2 == 0;
      double first = microsPerPut(isOnFirst ? on : off, turn);
      double second = microsPerPut(isOnFirst ? off : on, turn);
      double with = isOnFirst ? first : second;
      double without = isOnFirst ? second : first;
      add(with, without);
      System.out.printf(" %.1f/%.1f", with, without);
    }
  }

  private static double microsPerPut(MeasuredCluster cluster, Turn turn) throws IOException, InterruptedException {
    CpuClock clock = new CpuClock(cluster.nodes());
    long puts = turn.run(cluster);
    return clock.millisWithoutCompilers() * 1e3 / puts;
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

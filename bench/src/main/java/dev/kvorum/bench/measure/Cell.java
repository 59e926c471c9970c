package dev.kvorum.bench.measure;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/// One figure of a table, from the values of its rounds. Round i of both sides belongs together, and NaN stands for a
/// round without the figure.
public final class Cell {
  private static final String NOTHING = "–";

  private Cell() {}

  /// `ours / other = **ratio** (lowest–highest)`: medians, and the range of the ratios of the rounds. With one side,
  /// `median (lowest–highest)`. A single round has no range.
  public static String of(double[] ours, double[] other) {
    double[] left = finite(Arrays.stream(ours));
    double[] right = finite(Arrays.stream(other));
    if (left.length == 0 || right.length == 0) {
      double[] side = left.length == 0 ? right : left;
      return side.length == 0 ? NOTHING : number(median(side)) + range(side);
    }
    double[] ratios =
        finite(IntStream.range(0, Math.min(ours.length, other.length)).mapToDouble(i -> ours[i] / other[i]));
    String medians = number(median(left)) + " / " + number(median(right));
    return ratios.length == 0 ? medians : medians + " = **" + number(median(ratios)) + "**" + range(ratios);
  }

  /// The same for one figure of each round's result.
  public static <T> String of(List<T> ours, List<T> other, ToDoubleFunction<T> figure) {
    return of(ours.stream().mapToDouble(figure).toArray(), other.stream().mapToDouble(figure).toArray());
  }

  private static double[] finite(DoubleStream values) {
    return values.filter(Double::isFinite).sorted().toArray();
  }

  public static double median(double[] figures) {
    double[] sorted = figures.clone();
    Arrays.sort(sorted);
    int half = sorted.length / 2;
    return sorted.length % 2 == 1 ? sorted[half] : (sorted[half - 1] + sorted[half]) / 2;
  }

  private static String range(double[] sorted) {
    return sorted.length == 1 ? "" : " (" + number(sorted[0]) + "–" + number(sorted[sorted.length - 1]) + ")";
  }

  private static String number(double value) {
    String format = value >= 100 || value == 0 ? "%,.0f" : value >= 10 ? "%.1f" : value >= 0.1 ? "%.2f" : "%.3f";
    return String.format(Locale.ROOT, format, value);
  }
}

package dev.kvorum.bench;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/// One figure of a table, from the values of its rounds. Round i of both sides belongs together, and NaN stands for a
/// round without the figure.
final class Cell {
  private static final String NOTHING = "–";

  private Cell() {}

  /// `ours / other = **ratio** (lowest–highest)`: medians, and the range of the ratios of the rounds. With one side,
  /// `median (lowest–highest)`. A single round has no range.
  static String of(double[] ours, double[] other) {
    double[] left = finite(Arrays.stream(ours));
    double[] right = finite(Arrays.stream(other));
    if (left.length == 0 || right.length == 0) {
      double[] side = left.length == 0 ? right : left;
      return side.length == 0 ? NOTHING : median(side) + range(side);
    }
    double[] ratios =
        finite(IntStream.range(0, Math.min(ours.length, other.length)).mapToDouble(i -> ours[i] / other[i]));
    String medians = median(left) + " / " + median(right);
    return ratios.length == 0 ? medians : medians + " = **" + median(ratios) + "**" + range(ratios);
  }

  /// The same for one figure of each round's result.
  static <T> String of(List<T> ours, List<T> other, ToDoubleFunction<T> figure) {
    return of(ours.stream().mapToDouble(figure).toArray(), other.stream().mapToDouble(figure).toArray());
  }

  private static double[] finite(DoubleStream values) {
    return values.filter(Double::isFinite).sorted().toArray();
  }

  private static String median(double[] values) {
    return number(Report.median(values));
  }

  private static String range(double[] sorted) {
    return sorted.length == 1 ? "" : " (" + number(sorted[0]) + "–" + number(sorted[sorted.length - 1]) + ")";
  }

  private static String number(double value) {
    String format = value >= 100 || value == 0 ? "%,.0f" : value >= 10 ? "%.1f" : value >= 0.1 ? "%.2f" : "%.3f";
    return String.format(Locale.ROOT, format, value);
  }
}

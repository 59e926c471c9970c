package dev.kvorum.interop.trial;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// The figures of all members over the time of a run.
final class Samples {
  /// Below this number, a median says nothing.
  private static final int JUDGED_MIN = 9;

  record Sample(double minute, String member, Map<Figure, Double> values) {
    double get(Figure figure) {
      return Objects.requireNonNull(values.get(figure));
    }
  }

  private final List<Sample> samples = new ArrayList<>();

  void add(Sample sample) {
    samples.add(sample);
  }

  List<String> members() {
    return samples.stream().map(Sample::member).distinct().toList();
  }

  List<Sample> of(String member) {
    return samples.stream().filter(sample -> sample.member().equals(member)).toList();
  }

  /// How a figure has changed after the first third of the run.
  ///
  /// @param early the median of the first third of the remaining samples
  /// @param late the median of their last third
  record Trend(Figure figure, double early, double late) {
    boolean grows() {
      return late - early > figure.tolerance;
    }

    @Override
    public String toString() {
      return String.format(Locale.ROOT, "%s: from %.1f to %.1f", figure.title, early, late);
    }
  }

  /// Empty for a run that is too short.
  List<Trend> trends(String member) {
    List<Sample> all = of(member);
    List<Sample> judged = all.stream().filter(sample -> sample.minute() >= all.getLast().minute() / 3).toList();
    if (judged.size() < JUDGED_MIN) {
      return List.of();
    }
    List<Sample> early = judged.subList(0, judged.size() / 3);
    List<Sample> late = judged.reversed().subList(0, judged.size() / 3);
    return Stream.of(Figure.values()).map(each -> new Trend(each, median(early, each), median(late, each))).toList();
  }

  private static double median(List<Sample> part, Figure figure) {
    return part.stream().mapToDouble(sample -> sample.get(figure)).sorted().toArray()[part.size() / 2];
  }
}

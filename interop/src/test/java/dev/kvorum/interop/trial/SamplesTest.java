package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;

class SamplesTest {
  /// Two samples a minute, in which only the heap changes.
  private static List<Samples.Trend> trends(int count, IntToDoubleFunction heap) {
    Samples samples = new Samples();
    for (int i = 1; i <= count; i++) {
      Map<Figure, Double> values = new EnumMap<>(Figure.class);
      for (Figure figure : Figure.values()) {
        values.put(figure, figure == Figure.HEAP ? heap.applyAsDouble(i) : 1);
      }
      samples.add(new Samples.Sample(i / 2.0, "m0", values));
    }
    return samples.trends("m0");
  }

  @Test
  void aFigureThatKeepsGrowingIsFound() {
    assertThat(trends(30, i -> 20 + 0.2 * i + i % 2))
        .filteredOn(Samples.Trend::grows)
        .extracting(Samples.Trend::figure)
        .containsExactly(Figure.HEAP);
  }

  @Test
  void growthInTheFirstThirdAndSinglePeaksAreNoLeak() {
    assertThat(trends(30, i -> Math.min(i, 10) * 5 + (i == 29 ? 100 : 0))).isNotEmpty().noneMatch(Samples.Trend::grows);
  }

  @Test
  void aFewSamplesHaveNoTrend() {
    assertThat(trends(6, i -> 100 * i)).isEmpty();
  }
}

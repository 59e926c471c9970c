package dev.kvorum.bench.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RateSearchTest {
  @ParameterizedTest
  @ValueSource(ints = {70, 400, 1_000, 1_999, 2_000, 12_345, 100_000})
  void theHighestRateIsFoundToATenth(int limit) throws Exception {
    List<Integer> tried = new ArrayList<>();
    int highest =
        RateSearch.highest(
            1_000,
            rate -> {
              tried.add(rate);
              return rate <= limit;
            });
    assertThat(highest).isLessThanOrEqualTo(limit).isGreaterThan((int) (limit / 1.11));
    assertThat(tried).doesNotHaveDuplicates().hasSizeLessThan(14);
  }

  @Test
  void whatHoldsAtNoRateGivesUp() throws Exception {
    List<Integer> tried = new ArrayList<>();
    assertThat(RateSearch.highest(1_000, rate -> !tried.add(rate))).isZero();
    assertThat(tried).containsExactly(1_000, 500, 250, 125, 62);
  }
}

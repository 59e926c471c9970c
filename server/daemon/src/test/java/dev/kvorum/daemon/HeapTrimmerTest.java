package dev.kvorum.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeapTrimmerTest {
  private static final long MB = 1 << 20;

  @Test
  void aCycleIsDueWhenTheHeapHasGrownByAQuarter() {
    HeapTrimmer trimmer = new HeapTrimmer(400 * MB);
    assertThat(trimmer.isDue(499 * MB)).isFalse();
    assertThat(trimmer.isDue(500 * MB)).isTrue();
  }

  @Test
  void growthCountsFromTheSmallestSizeAndMustBeWorthACycle() {
    HeapTrimmer trimmer = new HeapTrimmer(400 * MB);
    assertThat(trimmer.isDue(16 * MB)).isFalse();
    assertThat(trimmer.isDue(20 * MB)).isFalse();
    assertThat(trimmer.isDue(24 * MB)).isTrue();
  }
}

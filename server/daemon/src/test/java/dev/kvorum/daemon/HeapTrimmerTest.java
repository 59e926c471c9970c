package dev.kvorum.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeapTrimmerTest {
  private static final long MB = 1 << 20;
  private static final long SECOND = 1_000_000_000;

  @Test
  void aCycleIsDueWhenTheHeapHasGrownByAQuarter() {
    HeapTrimmer trimmer = new HeapTrimmer(400 * MB);
    assertThat(trimmer.isDue(499 * MB, SECOND)).isFalse();
    assertThat(trimmer.isDue(500 * MB, SECOND)).isTrue();
  }

  @Test
  void growthCountsFromTheSmallestSizeAndMustBeWorthACycle() {
    HeapTrimmer trimmer = new HeapTrimmer(400 * MB);
    assertThat(trimmer.isDue(16 * MB, SECOND)).isFalse();
    assertThat(trimmer.isDue(20 * MB, SECOND)).isFalse();
    assertThat(trimmer.isDue(24 * MB, SECOND)).isTrue();
  }

  @Test
  void aLongCycleIsFollowedByALongRest() {
    HeapTrimmer trimmer = new HeapTrimmer(400 * MB);
    trimmer.cycleEnded(500 * MB, 400 * MB, 2 * SECOND);
    assertThat(trimmer.isDue(500 * MB, 39 * SECOND)).isFalse();
    assertThat(trimmer.isDue(500 * MB, 40 * SECOND)).isTrue();
    assertThat(trimmer.isDue(400 * MB, 999 * SECOND)).isFalse();
    assertThat(trimmer.isDue(400 * MB, 1_000 * SECOND)).isTrue();
  }

  @Test
  void aHeapThatDoesNotGrowIsTrimmedUntilItStopsShrinking() {
    HeapTrimmer trimmer = new HeapTrimmer(72 * MB);
    assertThat(trimmer.isDue(72 * MB, 14 * SECOND)).isFalse();
    assertThat(trimmer.isDue(72 * MB, 15 * SECOND)).isTrue();
    trimmer.cycleEnded(72 * MB, 32 * MB, SECOND / 100);
    assertThat(trimmer.isDue(32 * MB, 15 * SECOND)).isTrue();
    trimmer.cycleEnded(32 * MB, 32 * MB, SECOND / 100);
    assertThat(trimmer.isDue(32 * MB, 3_600 * SECOND)).isFalse();
  }
}

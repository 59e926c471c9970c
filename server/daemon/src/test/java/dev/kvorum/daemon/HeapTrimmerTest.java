package dev.kvorum.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeapTrimmerTest {
  private static final long MB = 1 << 20;
  private static final long SECOND = 1_000_000_000;

  private final HeapTrimmer trimmer = new HeapTrimmer(72 * MB);

  @Test
  void aCycleIsDueWhenTheHeapHasGrownByAQuarterOfItsSmallestSize() {
    trimmer.cycleEnded(500 * MB, 440 * MB, 0);
    assertThat(trimmer.isDue(400 * MB, SECOND, 0)).isFalse();
    assertThat(trimmer.isDue(499 * MB, SECOND, 0)).isFalse();
    assertThat(trimmer.isDue(500 * MB, SECOND, 0)).isTrue();
  }

  @Test
  void aBusyMemberGetsItsInitialHeapBackAndKeepsIt() {
    trimmer.cycleEnded(72 * MB, 24 * MB, 0);
    assertThat(trimmer.isDue(24 * MB, 3_600 * SECOND, 0)).isFalse();
    assertThat(trimmer.isDue(88 * MB, 3_600 * SECOND, 0)).isFalse();
    assertThat(trimmer.isDue(92 * MB, SECOND, 0)).isTrue();
  }

  @Test
  void aLongCycleIsFollowedByALongRest() {
    trimmer.cycleEnded(500 * MB, 400 * MB, 2 * SECOND);
    assertThat(trimmer.isDue(500 * MB, 39 * SECOND, 0)).isFalse();
    assertThat(trimmer.isDue(500 * MB, 40 * SECOND, 0)).isTrue();
    assertThat(trimmer.isDue(400 * MB, 999 * SECOND, 0)).isFalse();
    assertThat(trimmer.isDue(400 * MB, 1_000 * SECOND, 0)).isTrue();
  }

  @Test
  void theHeapOfAnIdleMemberIsTrimmedUntilItStopsShrinking() {
    assertThat(trimmer.isDue(88 * MB, 60 * SECOND, 9 * SECOND)).isFalse();
    assertThat(trimmer.isDue(88 * MB, 60 * SECOND, 10 * SECOND)).isTrue();
    trimmer.cycleEnded(88 * MB, 80 * MB, SECOND / 100);
    assertThat(trimmer.isDue(80 * MB, 10 * SECOND, 20 * SECOND)).isTrue();
    trimmer.cycleEnded(80 * MB, 80 * MB, SECOND / 100);
    assertThat(trimmer.isDue(80 * MB, 3_600 * SECOND, 3_600 * SECOND)).isFalse();
  }

  @Test
  void aHeapThatHasNotGrownIsLeftAlone() {
    assertThat(trimmer.isDue(72 * MB, 3_600 * SECOND, 3_600 * SECOND)).isFalse();
  }
}

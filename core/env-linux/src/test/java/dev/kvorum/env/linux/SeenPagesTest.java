package dev.kvorum.env.linux;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SeenPagesTest {
  private static final long SECOND = 1_000_000_000;

  private final SeenPages seen = new SeenPages();

  @Test
  void aPageIsKnownForTheSecondItWasSeenIn() {
    assertThat(seen.has(0, 0)).isFalse();
    seen.add(0, 0);
    assertThat(seen.has(0, SECOND - 1)).isTrue();
    assertThat(seen.has(0, SECOND)).isFalse();
    assertThat(seen.has(1, 0)).isFalse();
  }

  @Test
  void pagesThatShareASlotAreNotTakenForEachOther() {
    seen.add(5, 0);
    assertThat(seen.has(5 + (1 << 15), 0)).isFalse();
    seen.add(5 + (1 << 15), 0);
    assertThat(seen.has(5, 0)).isFalse();
  }
}

package dev.kvorum.env;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProcessorsTest {
  private static final long MIB = 1 << 20;

  @Test
  void smallHeapLimitsTheProcessorsOfALargeHost() {
    assertThat(Processors.usable(96, 51 * MIB)).isEqualTo(2);
    assertThat(Processors.usable(96, 256 * MIB)).isEqualTo(4);
    assertThat(Processors.usable(96, 1_024 * MIB)).isEqualTo(16);
  }

  @Test
  void noHeapRaisesTheNumberAboveThatOfTheHost() {
    assertThat(Processors.usable(1, 51 * MIB)).isEqualTo(1);
    assertThat(Processors.usable(96, Long.MAX_VALUE)).isEqualTo(96);
  }
}

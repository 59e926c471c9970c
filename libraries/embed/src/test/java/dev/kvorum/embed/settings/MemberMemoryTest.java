package dev.kvorum.embed.settings;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MemberMemoryTest {
  private static final long MIB = 1 << 20;

  @Test
  void theDefaultLeavesHalfOfASmallHeapToTheApplication() {
    assertThat(MemberMemory.bytes(null, 3, 8_192 * MIB)).isEqualTo(256 * MIB);
    assertThat(MemberMemory.bytes(null, 3, 384 * MIB)).isEqualTo(64 * MIB);
    assertThat(MemberMemory.bytes(null, 3, 64 * MIB)).isEqualTo(32 * MIB);
  }

  @Test
  void aGivenLimitIsKeptEvenBeyondTheHeap() {
    assertThat(MemberMemory.bytes(8_192 * MIB, 3, 384 * MIB)).isEqualTo(8_192 * MIB);
  }
}

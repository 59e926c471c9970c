package dev.kvorum.embed.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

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
  void aGivenLimitMustFitIntoTheHeap() {
    assertThat(MemberMemory.bytes(128 * MIB, 3, 384 * MIB)).isEqualTo(128 * MIB);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> MemberMemory.bytes(129 * MIB, 3, 384 * MIB))
        .withMessageContaining("-Xmx");
  }
}

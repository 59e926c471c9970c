package dev.kvorum.healing.space;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.healing.space.CompactionRules.Decision;
import dev.kvorum.healing.space.CompactionRules.Facts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompactionRulesTest {
  private static final long QUOTA = 1_000;

  @ParameterizedTest(name = "{0} in use, {1} of {2} old: {3}")
  @CsvSource({
    "1000, 800, 900, COMPACT",
    "1000, 100, 900, COMPACT",
    "1000,  99, 900, TOO_YOUNG",
    "1000,   0, 900, TOO_YOUNG",
    "1000,  30,  60, TOO_YOUNG",
    "1000,  55,  60, COMPACT",
    "1000,  49,  49, TOO_LITTLE_HISTORY",
    "1000,   0,   0, TOO_LITTLE_HISTORY",
    "2000, 500, 500, TOO_LITTLE_HISTORY",
    " 901,   4,   4, TOO_LITTLE_HISTORY",
    " 850, 500, 500, COMPACT",
    " 850, 100, 500, NOT_NEEDED",
    " 100,   0,   0, NOT_NEEDED"
  })
  void aCompactionMustBeAbleToMakeRoom(long liveBytes, long oldBytes, long historyBytes, Decision expected) {
    assertThat(CompactionRules.decide(new Facts(liveBytes, QUOTA, oldBytes, historyBytes))).isEqualTo(expected);
  }

  /// History grows old in small steps. Compactions gain nothing here, so the member never has room.
  @Test
  void everyWaitEndsAndNoCompactionRemovesLittle() {
    for (long liveBytes = 901; liveBytes < 1_300; liveBytes += 7) {
      for (long initial = 0; initial <= liveBytes; initial += 11) {
        long historyBytes = initial;
        long oldBytes = 0;
        Decision decision;
        do {
          decision = CompactionRules.decide(new Facts(liveBytes, QUOTA, oldBytes, historyBytes));
          if (decision == Decision.COMPACT) {
            assertThat(oldBytes * 5).isGreaterThanOrEqualTo(2 * Math.max(liveBytes - 900, 10));
            historyBytes -= oldBytes;
            oldBytes = 0;
          } else if (decision == Decision.TOO_YOUNG) {
            assertThat(oldBytes++).isLessThan(historyBytes);
          }
        } while (decision == Decision.COMPACT || decision == Decision.TOO_YOUNG);
        assertThat(historyBytes).as("what stays cannot make room").isLessThan(Math.max(liveBytes - 900, 10));
      }
    }
  }
}

package dev.kvorum.env.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LineLimitTest {
  private final LineLimit limit = new LineLimit(2);

  private LongStream passed(long... millis) {
    return LongStream.of(millis).filter(time -> limit.tryAcquire(time * 1_000_000));
  }

  @Test
  void theFirstLinesOfEachSecondPass() {
    assertThat(passed(0, 1, 2, 999, 1_000, 1_001, 1_002)).containsExactly(0L, 1L, 1_000L, 1_001L);
  }

  @Test
  void aThreadWithAnEarlierTimeDoesNotStartANewSecond() {
    assertThat(passed(1_000, 999, 1_001, 998)).containsExactly(1_000L, 999L);
  }
}

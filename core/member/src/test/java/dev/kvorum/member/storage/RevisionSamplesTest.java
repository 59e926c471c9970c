package dev.kvorum.member.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RevisionSamplesTest {
  private static final long INTERVAL = 6;

  /// Each revision is the time of its sample.
  @ParameterizedTest
  @ValueSource(longs = {60, 61, 65, 66, 100})
  void theOldRevisionHasAtLeastTheAgeAndLessThanAnIntervalMore(long age) {
    RevisionSamples samples = new RevisionSamples(age, INTERVAL);
    long now = 0;
    while (now < 10 * age) {
      now += INTERVAL;
      samples.add(now);
    }

    assertThat(now - samples.oldRevision()).isBetween(age, age + INTERVAL - 1);
  }
}

package dev.kvorum.inspect.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.state.backend.BackendSize;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReadingTest {
  private static Reading at(long second, long reads, long commitIndex) {
    return new Reading(
        TimeUnit.SECONDS.toNanos(second), 0, new Latencies(new long[] {reads}, 0), Latencies.NONE, Latencies.NONE,
        new BackendSize(0, 0, 0), 0, commitIndex, 0, 0, 0, 0, 0, 0, 0, 0, 0, List.of());
  }

  @Test
  void theRateCountsReadsAndCommittedWritesOfTheLastMinute() {
    List<Reading> earlier = List.of(at(0, 0, 0), at(40, 9_000, 9_000), at(70, 9_300, 12_000));
    assertThat(at(100, 9_600, 15_000).requestsPerSecond(earlier, 60)).isEqualTo(110);
  }

  @Test
  void catchingUpIsNoLoad() {
    List<Reading> earlier = List.of(at(0, 0, 0), at(20, 0, 5_000_000), at(40, 0, 5_000_200));
    assertThat(at(60, 0, 5_000_400).requestsPerSecond(earlier, 60)).isEqualTo(10);
  }

  @Test
  void aMemberHasNoRateInItsFirstMinute() {
    assertThat(at(59, 1_000_000, 1_000_000).requestsPerSecond(List.of(at(0, 0, 0)), 60)).isZero();
  }
}

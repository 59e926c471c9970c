package dev.kvorum.interop.twin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.interop.twin.PressureOutcome.Tally;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class PressureJudgeTest {
  static final Scenario BURST = scenario(Family.BURSTS);

  private static final long LIMIT = (long) Examples.PLAIN.memoryMebibytes() << 20;
  private static final Tally ALL = Tally.parse("100 0 0 1000");
  private static final Tally ABANDONED = Tally.parse("60 40 0 0");
  private static final Tally REFUSED = failed(1);
  private static final PressureOutcome WELL = outcome(ALL, ALL, LIMIT);
  private static final List<PressureOutcome> TOO_MUCH = List.of(outcome(ALL, ALL, LIMIT + 1), outcome(ALL, ALL, 1, 2));

  private static Scenario scenario(Family family) {
    return Examples.healthy(Examples.PLAIN, new Pressures(new Dice(1, family, 0), Examples.PLAIN).draw(family));
  }

  private static Tally failed(int count) {
    return Tally.parse((100 - count) + " 0 " + count + " 900 ResourceExhausted etcdserver: too many requests");
  }

  private static PressureOutcome outcome(Tally requests, Tally watches, long peakBytes, Integer... unresponsive) {
    return new PressureOutcome(requests, watches, List.of(1L, peakBytes, 1L), List.of(unresponsive));
  }

  private static PressureOutcome servedWithin(int millis) {
    return outcome(Tally.parse("100 0 0 " + millis), ALL, LIMIT);
  }

  private static List<String> sorts(PressureOutcome etcd, PressureOutcome here) {
    return new PressureJudge(BURST, etcd).ofCrowd(here).stream().map(Finding::sort).toList();
  }

  @Test
  void oneFailureCountsIfEtcdServesEverythingWithinTheLimit() {
    assertThat(sorts(WELL, WELL)).isEmpty();
    assertThat(sorts(WELL, outcome(REFUSED, ALL, LIMIT))).containsExactly("crowd-request error");
    assertThat(sorts(WELL, outcome(ALL, REFUSED, LIMIT))).containsExactly("crowd-watch lost");
  }

  @Test
  void failuresDoNotCountIfTheLoadIsTooMuchForEtcd() {
    for (PressureOutcome etcd : TOO_MUCH) {
      assertThat(sorts(etcd, outcome(failed(100), failed(100), LIMIT))).isEmpty();
    }
  }

  @Test
  void aFailureOnEtcdExcusesOnlyAFurtherFifth() {
    PressureOutcome etcd = outcome(REFUSED, ALL, LIMIT);
    assertThat(sorts(etcd, outcome(failed(21), ALL, LIMIT))).isEmpty();
    assertThat(sorts(etcd, outcome(failed(22), REFUSED, LIMIT)))
        .containsExactly("crowd-request error", "crowd-watch lost");
  }

  @Test
  void withoutALimitEveryLoadFits() {
    Setting unlimited = new Setting(Route.DIRECT, 0, Setting.NO_LIMIT, Duration.ZERO, Duration.ofSeconds(1));
    assertThat(new PressureJudge(Examples.healthy(unlimited, null), outcome(ALL, ALL, 1L << 40)).fitsEtcd()).isTrue();
  }

  @Test
  void aMemberMustAlwaysServeAfterwardsAndKeepToItsLimit() {
    assertThat(PressureJudge.ofProcesses(Examples.PLAIN, outcome(ALL, ALL, LIMIT + 1, 2), true))
        .map(Finding::sort)
        .containsExactly("process above-memory", "process lost");
  }

  @Test
  void requestsThatAreAbandonedOnEtcdMayFailButMayNotEndWatches() {
    assertThat(sorts(WELL, outcome(ABANDONED, ALL, LIMIT))).isEmpty();
    assertThat(sorts(outcome(ABANDONED, ALL, LIMIT), outcome(REFUSED, REFUSED, LIMIT)))
        .containsExactly("crowd-watch lost");
  }

  @Test
  void aCrowdsTimeCountsBeyondTwiceEtcdsAndASecond() {
    assertThat(sorts(WELL, servedWithin(3_000))).isEmpty();
    assertThat(sorts(WELL, servedWithin(3_001))).containsExactly("crowd-request slower");
  }

  @Test
  void aFastClientBesideSlowOnesIsTimedHoweverMuchMemoryEtcdTakes() {
    PressureOutcome etcd = TOO_MUCH.getFirst();
    assertThat(sorts(etcd, servedWithin(9_000))).isEmpty();
    assertThat(new PressureJudge(scenario(Family.SLOW_READERS), etcd).ofCrowd(servedWithin(9_000))).hasSize(1);
  }

  @Test
  void theReportHasTheCountsAndTheMemory() {
    assertThat(outcome(REFUSED, ABANDONED, 300 << 20).toString())
        .isEqualTo(
            "peak [0, 300, 0] MiB; requests: 99 of 100 served within 900 ms, 1 failed (ResourceExhausted etcdserver:"
                + " too many requests); watches: 60 of 100 served, 40 abandoned");
  }
}

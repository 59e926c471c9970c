package dev.kvorum.interop.twin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.interop.twin.Activity.Kind;
import dev.kvorum.interop.twin.Finding.Harm;
import dev.kvorum.interop.twin.PressureOutcome.Tally;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class PressureJudgeTest {
  private static final Scenario SCENARIO = PressureScenarios.draw(1, 0);
  private static final long LIMIT = (long) SCENARIO.memoryMebibytes() << 20;
  private static final Tally ALL = Tally.parse("100 0 0");
  private static final Tally ABANDONED = Tally.parse("60 40 0");
  private static final Tally REFUSED = Tally.parse("99 0 1 ResourceExhausted etcdserver: too many requests");
  private static final PressureOutcome WELL = outcome(ALL, ALL, LIMIT);
  private static final List<PressureOutcome> TOO_MUCH =
      List.of(
          outcome(ALL, ALL, LIMIT + 1),
          outcome(REFUSED, ALL, LIMIT),
          outcome(ALL, REFUSED, LIMIT),
          outcome(ALL, ALL, LIMIT, 2));

  private static PressureOutcome outcome(Tally requests, Tally watches, long peakBytes, Integer... unresponsive) {
    return new PressureOutcome(requests, watches, Duration.ZERO, List.of(1L, peakBytes, 1L), List.of(unresponsive));
  }

  private static List<String> sorts(PressureOutcome etcd, PressureOutcome here) {
    return new PressureJudge(SCENARIO, etcd).findings(here, List.of()).stream().map(Finding::sort).toList();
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
      assertThat(sorts(etcd, outcome(REFUSED, REFUSED, LIMIT))).isEmpty();
    }
  }

  @Test
  void aMemberMustAlwaysServeAfterwardsAndKeepToItsLimit() {
    PressureOutcome here = outcome(ALL, ALL, LIMIT + 1, 2);
    assertThat(sorts(WELL, here)).containsExactly("process above-memory", "process lost");
    TOO_MUCH.forEach(etcd -> assertThat(sorts(etcd, here)).isEqualTo(sorts(WELL, here)));
  }

  @Test
  void requestsThatAreAbandonedOnEtcdMayFailButMayNotEndWatches() {
    assertThat(sorts(WELL, outcome(ABANDONED, ALL, LIMIT))).isEmpty();
    assertThat(sorts(outcome(ABANDONED, ALL, LIMIT), outcome(REFUSED, REFUSED, LIMIT)))
        .containsExactly("crowd-watch lost");
  }

  @Test
  void memoryExcusesARefusedApplicationOnlyIfTheLoadIsTooMuchForEtcd() {
    List<Finding> refused = List.of(new Finding(new Activity(Library.JETCD, 1, Kind.PUT), Harm.ERROR, "", true));
    assertThat(new PressureJudge(SCENARIO, WELL).findings(WELL, refused))
        .map(Finding::isAboutMemory)
        .containsExactly(false);
    assertThat(new PressureJudge(SCENARIO, TOO_MUCH.getFirst()).findings(WELL, refused)).isEqualTo(refused);
  }

  @Test
  void theReportHasTheCountsAndTheMemory() {
    assertThat(outcome(REFUSED, ABANDONED, 300 << 20).toString())
        .isEqualTo(
            "peak [0, 300, 0] MiB; 0 ms; requests: 99 of 100 served, 1 failed (ResourceExhausted etcdserver: too many"
                + " requests); watches: 60 of 100 served, 40 abandoned");
  }
}

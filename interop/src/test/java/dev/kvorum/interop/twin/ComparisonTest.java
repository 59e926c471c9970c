package dev.kvorum.interop.twin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.interop.twin.Activity.Kind;
import dev.kvorum.interop.twin.PressureOutcome.Tally;
import dev.kvorum.interop.twin.Scenario.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ComparisonTest {
  private static final Scenario HEALTHY = Examples.healthy(Examples.PLAIN, null);
  private static final Scenario CUT = Examples.of(Fault.CUT, Target.LEADER, 0);
  private static final Scenario STOP = Examples.of(Fault.STOP, Target.LEADER, 0);

  /// Of 21 puts, `count` take that long, and the others no time.
  private static Outcome puts(int count, long millis) {
    List<Duration> all = new ArrayList<>(Collections.nCopies(count, Duration.ofMillis(millis)));
    all.addAll(Collections.nCopies(21 - count, Duration.ZERO));
    return new Outcome(Map.of(), Map.of(new Activity(null, 1, Kind.PUT), new Latencies(all)), null, null);
  }

  private static Outcome leaseTime(int seconds) {
    return new Outcome(Map.of(), Map.of(), Duration.ofSeconds(seconds), null);
  }

  private static Outcome pressed(long peakMebibytes, Map<String, String> errors) {
    Tally all = Tally.parse("100 0 0 1");
    return new Outcome(
        Map.of(new Activity(Library.JETCD, 1, Kind.PUT), new Observation(null, 9, 9, Duration.ZERO, errors)),
        Map.of(),
        null,
        new PressureOutcome(all, all, List.of(peakMebibytes << 20), List.of()));
  }

  private static List<String> worse(Scenario scenario, Outcome etcd, Outcome here) {
    return Comparison.of(scenario, etcd, here, true).worse().stream().map(Finding::toString).toList();
  }

  @Test
  void aLatencyCountsBeyondTwiceEtcdsAndHalfASecond() {
    assertThat(worse(HEALTHY, puts(21, 100), puts(21, 700))).isEmpty();
    assertThat(worse(HEALTHY, puts(21, 100), puts(21, 701)))
        .containsExactly("m1 put slower: 90th percentile 701 ms, on etcd 100 ms");
  }

  @Test
  void aTenthOfTheRequestsMayBeSlow() {
    assertThat(worse(HEALTHY, puts(0, 0), puts(2, 9_000))).isEmpty();
    assertThat(worse(HEALTHY, puts(0, 0), puts(3, 9_000))).hasSize(1);
  }

  @Test
  void duringAFaultTheMedianCountsAndAnElectionIsAllowed() {
    assertThat(worse(CUT, puts(0, 0), puts(10, 9_000))).isEmpty();
    assertThat(worse(CUT, puts(0, 0), puts(21, 1_500))).isEmpty();
    assertThat(worse(CUT, puts(0, 0), puts(11, 1_501))).hasSize(1);
  }

  @Test
  void withoutAFaultAnApplicationWithAllEndpointsMayBeAsSlowAsEtcdsSlowestMember() {
    Outcome etcd = withAllEndpoints(0, puts(21, 1_000));
    assertThat(worse(HEALTHY, etcd, withAllEndpoints(2_500, puts(21, 1_000)))).isEmpty();
    assertThat(worse(HEALTHY, etcd, withAllEndpoints(2_501, puts(21, 1_000)))).hasSize(1);
    assertThat(worse(CUT, etcd, withAllEndpoints(2_500, puts(21, 1_000)))).hasSize(1);
  }

  private static Outcome withAllEndpoints(long millis, Outcome atMember) {
    Map<Activity, Latencies> latencies = new HashMap<>(atMember.latencies());
    latencies.put(
        new Activity(null, Activity.ALL_MEMBERS, Kind.PUT),
        new Latencies(Collections.nCopies(21, Duration.ofMillis(millis))));
    return new Outcome(Map.of(), latencies, null, null);
  }

  @Test
  void aLateAnswerIsNoSlowerThanAFailure() {
    assertThat(worse(HEALTHY, puts(21, Latencies.NEVER.toMillis()), puts(21, 9_000))).isEmpty();
  }

  @Test
  void aLeaseMustLastAsLongAfterTheLeadersExit() {
    assertThat(worse(STOP, leaseTime(120), leaseTime(118))).isEmpty();
    assertThat(worse(STOP, leaseTime(120), leaseTime(117))).singleElement().asString().contains("earlier-expiry");
  }

  @Test
  void whatIsWorseOnEtcdIsBetterHere() {
    Comparison comparison = Comparison.of(HEALTHY, puts(21, 900), puts(21, 100), true);
    assertThat(comparison.worse()).isEmpty();
    assertThat(comparison.better()).map(Finding::sort).containsExactly("put slower");
  }

  @Test
  void aRefusedApplicationCountsHoweverMuchMemoryEtcdTakes() {
    Outcome refused = pressed(100, Map.of("RESOURCE_EXHAUSTED", "etcdserver: too many requests"));
    for (int peak : List.of(100, 900)) {
      assertThat(worse(PressureJudgeTest.BURST, pressed(peak, Map.of()), refused))
          .containsExactly("jetcd@m1 put error: etcdserver: too many requests, on etcd []");
    }
  }

  @Test
  void etcdsOwnExcessOfMemoryDoesNotMakeUpForOurs() {
    Outcome above = pressed(513, Map.of());
    Comparison comparison = Comparison.of(PressureJudgeTest.BURST, above, above, true);
    assertThat(comparison.worse()).map(Finding::sort).containsExactly("process above-memory");
    assertThat(comparison.better()).isEmpty();
    assertThat(Comparison.of(PressureJudgeTest.BURST, above, above, false).worse()).isEmpty();
  }
}

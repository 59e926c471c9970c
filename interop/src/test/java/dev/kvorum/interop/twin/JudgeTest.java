package dev.kvorum.interop.twin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.interop.twin.Activity.Kind;
import dev.kvorum.interop.twin.Finding.Harm;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class JudgeTest {
  private static final Judge JUDGE = new Judge(Examples.healthy(Examples.PLAIN, null));
  private static final Activity ACTIVITY = new Activity(Library.ETCD3GW, 1, Kind.WATCH);
  private static final Observation WELL = served(40);
  private static final Observation LOST = new Observation("deaf", 40, 0, Duration.ofMinutes(1), Map.of("A", "A"));

  private static Observation served(int count) {
    return new Observation(null, 40, count, Duration.ZERO, Map.of());
  }

  private static Observation outage(int millis) {
    return new Observation(null, 40, 40, Duration.ofMillis(millis), Map.of());
  }

  /// One command with these replies.
  private static Recorder recorded(String... replies) {
    Recorder recorder = new Recorder(_ -> {});
    Driver.Replies command = recorder.expect();
    for (String reply : replies) {
      command.accept(reply.split(" ")[0], reply.split(" ", 2)[1]);
    }
    return recorder;
  }

  private static Observation error(String text) {
    return recorded("error " + text).observe(null);
  }

  private static List<Finding> findings(Observation etcd, Observation here) {
    return JUDGE.compare(Map.of(ACTIVITY, etcd), Map.of(ACTIVITY, here));
  }

  private static List<Harm> harms(Observation etcd, Observation here) {
    return findings(etcd, here).stream().map(Finding::harm).toList();
  }

  @Test
  void whatIsEqualOrBetterIsNoFinding() {
    for (Observation etcd : List.of(WELL, LOST, served(3), outage(9_000), error("Unavailable no leader"))) {
      assertThat(harms(etcd, etcd)).isEmpty();
      assertThat(harms(etcd, WELL)).isEmpty();
    }
    assertThat(harms(LOST, error("Unavailable no leader"))).isEmpty();
  }

  @Test
  void aWatchWithAllEndpointsIsComparedWithTheWorstMember() {
    Activity one = new Activity(Library.JETCD, 0, Activity.Kind.WATCH);
    Activity all = new Activity(Library.JETCD, Activity.ALL_MEMBERS, Activity.Kind.WATCH);
    Map<Activity, Observation> etcd = Map.of(one, outage(10_000), all, outage(2_000));

    assertThat(JUDGE.compare(etcd, Map.of(all, outage(6_000)))).isEmpty();
    assertThat(JUDGE.compare(etcd, Map.of(all, outage(14_000)))).hasSize(1);
  }

  @Test
  void aLeaseWithAllEndpointsMayGetTheErrorsOfAnyMember() {
    Activity one = new Activity(Library.JETCD, 0, Kind.LEASE);
    Activity all = new Activity(Library.JETCD, Activity.ALL_MEMBERS, Kind.LEASE);
    Map<Activity, Observation> etcd = Map.of(one, error("UNAVAILABLE closed"), all, WELL);

    assertThat(JUDGE.compare(etcd, Map.of(all, error("UNAVAILABLE closed")))).isEmpty();
    assertThat(JUDGE.compare(etcd, Map.of(all, error("INTERNAL closed")))).hasSize(1);
  }

  @Test
  void aRefusedConnectionCountsUnlessEachEndpointWasDown() {
    Activity all = new Activity(Library.GO, Activity.ALL_MEMBERS, Kind.GET);
    Activity process = new Activity(null, ACTIVITY.member(), Kind.PROCESS);
    Map<Activity, Observation> etcd = Map.of(ACTIVITY, WELL, all, WELL, process, outage(100));
    Observation refused = error("Unavailable Connection refused");

    assertThat(JUDGE.compare(etcd, Map.of(ACTIVITY, refused))).isEmpty();
    Observation more = recorded("error Unavailable Connection refused", "error Unavailable no leader").observe(null);
    assertThat(JUDGE.compare(etcd, Map.of(ACTIVITY, more))).hasSize(1);
    assertThat(JUDGE.compare(etcd, Map.of(all, refused))).hasSize(1);
    assertThat(harms(WELL, refused)).containsExactly(Harm.ERROR);
  }

  @Test
  void aLossOnlyHereIsOneFinding() {
    assertThat(findings(WELL, LOST)).map(Finding::toString).containsExactly("etcd3gw@m1 watch lost: deaf");
  }

  @Test
  void errorsAreComparedByTheirClass() {
    assertThat(harms(WELL, error("EmptyResponse"))).containsExactly(Harm.ERROR);
    assertThat(harms(error("Unavailable reset"), error("Internal reset"))).containsExactly(Harm.ERROR);
    assertThat(harms(error("Unavailable reset"), error("Unavailable refused"))).isEmpty();
  }

  @Test
  void anActivityThatFailsOnBothMayGetTheErrorOfAnotherMemberOfEtcd() {
    Activity other = new Activity(Library.ETCD3GW, 2, Kind.WATCH);
    Observation unavailable = error("Unavailable no leader");
    Map<Activity, Observation> here = Map.of(ACTIVITY, unavailable);
    assertThat(JUDGE.compare(Map.of(ACTIVITY, error("DeadlineExceeded"), other, unavailable), here)).isEmpty();
    assertThat(JUDGE.compare(Map.of(ACTIVITY, WELL, other, unavailable), here)).hasSize(1);
  }

  @Test
  void fewerRequestsCountBeyondAFifthOfAll() {
    assertThat(harms(served(30), served(22))).isEmpty();
    assertThat(harms(served(30), served(21))).containsExactly(Harm.FEWER_SERVED);
  }

  @Test
  void threeRequestsOfAShortRunAreNoise() {
    assertThat(harms(WELL, new Observation(null, 4, 1, Duration.ZERO, Map.of()))).isEmpty();
    assertThat(harms(WELL, new Observation(null, 4, 0, Duration.ZERO, Map.of()))).containsExactly(Harm.FEWER_SERVED);
  }

  @Test
  void aLongerOutageCountsBeyondThreeSeconds() {
    assertThat(harms(outage(2_000), outage(5_000))).isEmpty();
    assertThat(harms(outage(2_000), outage(5_001))).containsExactly(Harm.LATER_RECOVERY);
  }

  @Test
  void theMarginOfAnOutageGrowsWithTheElectionTimeout() {
    Setting distant = new Setting(Route.DIRECT, 0, 512, Duration.ZERO, Duration.ofMillis(2_500));
    assertThat(new Judge(Examples.healthy(distant, null)).outageMargin()).hasMillis(7_500);
  }

  @Test
  void eachClassOfErrorIsAFindingOfItsOwn() {
    Observation two = recorded("error Unavailable no leader", "error ResourceExhausted busy").observe(null);
    assertThat(findings(WELL, two))
        .map(finding -> finding.error().errorClass())
        .containsExactly("ResourceExhausted", "Unavailable");
  }

  @Test
  void lossesAreCountedOverAllApplications() {
    Activity other = new Activity(Library.JETCD, 2, Kind.WATCH);
    Map<Activity, Observation> etcd = Map.of(ACTIVITY, LOST, other, WELL);
    assertThat(Judge.moreLosses(etcd, Map.of(ACTIVITY, WELL, other, LOST))).isEmpty();
    assertThat(Judge.moreLosses(etcd, Map.of(ACTIVITY, LOST, other, LOST)))
        .map(Finding::toString)
        .containsExactly("all watch lost: in 2 applications, on etcd in 1");
  }

  @Test
  void theHarmsOfOneTwinAreItsLossesErrorsAndOutages() {
    assertThat(JUDGE.harmsOf(Map.of(ACTIVITY, WELL))).isEmpty();
    assertThat(JUDGE.harmsOf(Map.of(ACTIVITY, LOST))).map(Finding::harm).containsOnly(Harm.LOST);
    assertThat(JUDGE.harmsOf(Map.of(ACTIVITY, error("Internal")))).map(Finding::harm).containsExactly(Harm.ERROR);
    assertThat(JUDGE.harmsOf(Map.of(ACTIVITY, outage(9_000)))).map(Finding::harm).containsExactly(Harm.LATER_RECOVERY);
  }

  @Test
  void aRequestWithoutSuccessTakesForever() {
    Recorder recorder = recorded("ok soon");
    recorder.expect().accept("ended", "Unavailable");
    var _ = recorder.expect();
    assertThat(recorder.latencies(_ -> true)).hasSize(3).filteredOn(Latencies.NEVER::equals).hasSize(2);
    assertThat(recorder.latencies(_ -> false)).isEmpty();
  }

  @Test
  void missingAndRepeatedEventsAreNoticed() {
    assertThat(recorded("event 2", "event 4").missingEvents(Set.of(2L, 3L, 4L))).isOne();
    assertThat(recorded("event 2", "event 2").observe(null).errors()).containsOnlyKeys("RepeatedEvent");
  }
}

package dev.kvorum.interop.twin;

import static dev.kvorum.testing.Arguments.word;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.interop.twin.Activity.Kind;
import dev.kvorum.interop.twin.Finding.Harm;
import dev.kvorum.interop.twin.Scenario.Severity;
import dev.kvorum.interop.twin.Scenario.Target;
import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AcceptedDifferenceTest {
  private static final Activity PUT = new Activity(Library.GO, 1, Kind.PUT);
  private static final String DEADLINE = "DeadlineExceeded context deadline exceeded";
  private static final String TIMEOUT = "Unavailable etcdserver: request timed out";

  @Test
  void theManualHasTheSameRows() throws IOException {
    List<String> rows =
        Files.readAllLines(Repository.root().resolve("docs/operating/differences.md")).stream()
            .dropWhile(line -> !line.equals("## Under faults"))
            .skip(1)
            .takeWhile(line -> !line.startsWith("#"))
            .filter(line -> line.startsWith("| `"))
            .map(line -> line.replaceFirst("\\| `(.*?)` \\|.*\\| (.*) \\|", "$1: $2"))
            .toList();
    assertThat(Arrays.stream(AcceptedDifference.values()).map(row -> word(row) + ": " + row.reason))
        .isEqualTo(rows);
  }

  @Test
  void noLibraryMayHearThatAMemberHasEndedItsStream() {
    String text = "UNAVAILABLE etcdserver: this member cannot reach a leader";
    for (Library library : Library.values()) {
      assertThat(accepts(Scenarios.draw(1, 0), new Activity(library, 1, Kind.WATCH), text)).isFalse();
    }
  }

  @Test
  void aWriteMayFailEarlyOnlyIfWritesTimeOutOnEtcd() {
    String early = "Unavailable etcdserver: request timed out, possibly due to previous leader failure";
    assertThat(accepts(Scenarios.draw(1, 0), PUT, early, DEADLINE)).isTrue();
    assertThat(accepts(Scenarios.draw(1, 0), PUT, early)).isFalse();
  }

  @Test
  void aWriteMayWaitInVainForALeaderOnlyIfWritesTimeOutOnEtcd() {
    assertThat(accepts(firstWith(Fault.CUT), PUT, DEADLINE, TIMEOUT)).isTrue();
    assertThat(accepts(firstWith(Fault.SNAPSHOT), PUT, DEADLINE, TIMEOUT, "BrokenCircuitError")).isTrue();
    assertThat(accepts(firstWith(Fault.CUT), PUT, DEADLINE, "Unavailable etcdserver: no leader")).isFalse();
    assertThat(accepts(firstWith(Fault.NONE), PUT, DEADLINE, TIMEOUT)).isFalse();
  }

  @Test
  void aStopMayEndAWatchWithAStatusOnlyIfItFailsOnEtcd() {
    Activity watch = new Activity(Library.JETCD, 1, Kind.WATCH);
    String stopped = "UNAVAILABLE etcdserver: server stopped";
    String cut = "INTERNAL Received unexpected EOS on empty DATA frame from server";
    assertThat(accepts(firstWith(Fault.STOP), watch, stopped, cut)).isTrue();
    assertThat(accepts(firstWith(Fault.STOP), watch, stopped)).isFalse();
    assertThat(accepts(firstWith(Fault.CUT), watch, stopped, cut)).isFalse();
  }

  @Test
  void theProxyMayKeepTheCodeOnlyOfAnErrorThatEtcdsProxyGivesToo() {
    Scenario proxied = first(scenario -> scenario.setting().route() == Route.GRPC_PROXY);
    Scenario other = first(scenario -> scenario.setting().route() == Route.NGINX);
    assertThat(accepts(proxied, PUT, TIMEOUT, "UNKNOWN: etcdserver: request timed out")).isTrue();
    assertThat(accepts(proxied, PUT, TIMEOUT, "UNKNOWN: etcdserver: leader changed")).isFalse();
    assertThat(accepts(proxied, PUT, TIMEOUT, "UNKNOWN: etcdserver: request timed out, possibly")).isFalse();
    assertThat(accepts(other, PUT, TIMEOUT, "UNKNOWN: etcdserver: request timed out")).isFalse();
  }

  @Test
  void aBacklogMayCostADeadlineOnlyIfItIsAnsweredWithinASecondOfEtcd() {
    Scenario pause =
        first(one -> one.fault() == Fault.PAUSE && one.target() == Target.ALL && one.severity() == Severity.HIGH);
    Activity put = new Activity(Library.ETCD_JAVA, 1, Kind.PUT);
    String deadline = "DEADLINE_EXCEEDED CallOptions deadline exceeded after 9.9s";
    assertThat(accepts(pause, put, Duration.ofMillis(300), deadline)).isTrue();
    assertThat(accepts(pause, put, Duration.ofSeconds(1), deadline)).isFalse();
    assertThat(accepts(firstWith(Fault.CUT), put, Duration.ofMillis(300), deadline)).isFalse();
  }

  @Test
  void aConnectionMayBeResetOnlyAtAKilledMember() {
    Scenario kill =
        first(one -> one.fault() == Fault.KILL && one.members().size() == 1 && one.setting().route() == Route.DIRECT);
    int killed = kill.members().getFirst();
    Activity there = new Activity(Library.ETCD_JAVA, killed, Kind.PUT);
    Activity elsewhere = new Activity(Library.ETCD_JAVA, (killed + 1) % FaultyCluster.MEMBERS, Kind.PUT);
    String reset = "UNAVAILABLE UNAVAILABLE: io exception: Connection reset";
    assertThat(accepts(kill, there, reset)).isTrue();
    assertThat(accepts(kill, elsewhere, reset)).isFalse();
    assertThat(accepts(firstWith(Fault.STOP), there, reset)).isFalse();
  }

  @Test
  void noRowAcceptsALostWatchOrFewerServedPuts() {
    for (int number = 0; number < 4 * Scenarios.PAIRS; number++) {
      Scenario scenario = Scenarios.draw(1, number);
      for (Library library : Library.values()) {
        for (int member = Activity.ALL_MEMBERS; member < FaultyCluster.MEMBERS; member++) {
          Finding lost = new Finding(new Activity(library, member, Kind.WATCH), Harm.LOST, "");
          Finding fewer = new Finding(new Activity(library, member, Kind.PUT), Harm.FEWER_SERVED, "");
          assertThat(AcceptedDifference.of(scenario, lost)).isEmpty();
          assertThat(AcceptedDifference.of(scenario, fewer)).isEmpty();
        }
      }
    }
  }

  private static Scenario firstWith(Fault fault) {
    return first(scenario -> scenario.fault() == fault);
  }

  private static Scenario first(Predicate<Scenario> condition) {
    return IntStream.iterate(0, number -> number + 1)
        .mapToObj(number -> Scenarios.draw(1, number))
        .filter(condition)
        .findFirst()
        .orElseThrow();
  }

  private static boolean accepts(Scenario scenario, Activity activity, String error, String... onEtcd) {
    return accepts(scenario, activity, Duration.ZERO, error, onEtcd);
  }

  private static boolean accepts(
      Scenario scenario, Activity activity, Duration laterBy, String error, String... onEtcd) {
    Map<Activity, Observation> etcd = Map.of(activity, failed(Duration.ZERO, onEtcd));
    Finding finding = new Judge(scenario).compare(etcd, Map.of(activity, failed(laterBy, error))).getFirst();
    return AcceptedDifference.of(scenario, finding).isPresent();
  }

  /// Each error is of its own class.
  private static Observation failed(Duration outage, String... errors) {
    return new Observation(null, 9, 8, outage, Arrays.stream(errors).collect(toMap(text -> text, text -> text)));
  }
}

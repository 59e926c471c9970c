package dev.kvorum.interop.twin;

import static dev.kvorum.testing.Arguments.word;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.interop.twin.Activity.Kind;
import dev.kvorum.interop.twin.Finding.Harm;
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
      Finding finding = new Finding(new Activity(library, 1, Kind.WATCH), Harm.ERROR, text);
      assertThat(AcceptedDifference.of(Scenarios.draw(1, 0), finding)).isEmpty();
    }
  }

  @Test
  void aWriteMayFailEarlyOnlyIfWritesTimeOutOnEtcd() {
    Activity put = new Activity(Library.GO, 1, Kind.PUT);
    String early = "Unavailable etcdserver: request timed out, possibly due to previous leader failure";
    Map<String, String> timeout = Map.of("DeadlineExceeded", "DeadlineExceeded context deadline exceeded");
    for (Map<String, String> errors : List.of(Map.<String, String>of(), timeout)) {
      Observation etcd = new Observation(null, 9, 9 - errors.size(), Duration.ZERO, errors);
      Observation here = new Observation(null, 9, 8, Duration.ZERO, Map.of("Unavailable", early));
      Finding finding = new Judge(Duration.ZERO).compare(Map.of(put, etcd), Map.of(put, here)).getFirst();
      assertThat(AcceptedDifference.of(Scenarios.draw(1, 0), finding).isEmpty()).isEqualTo(errors.isEmpty());
    }
  }

  @Test
  void aWriteMayWaitInVainForALeaderOnlyIfWritesTimeOutOnEtcd() {
    assertThat(acceptsDeadline(Fault.CUT, "Unavailable etcdserver: request timed out")).isTrue();
    assertThat(acceptsDeadline(Fault.CUT, "Unavailable etcdserver: no leader")).isFalse();
    assertThat(acceptsDeadline(Fault.NONE, "Unavailable etcdserver: request timed out")).isFalse();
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

  private static boolean acceptsDeadline(Fault fault, String errorOnEtcd) {
    Activity put = new Activity(Library.GO, 1, Kind.PUT);
    String deadline = "DeadlineExceeded context deadline exceeded";
    Observation etcd = new Observation(null, 9, 8, Duration.ZERO, Map.of("Unavailable", errorOnEtcd));
    Observation here = new Observation(null, 9, 8, Duration.ZERO, Map.of("DeadlineExceeded", deadline));
    Finding finding = new Judge(Duration.ZERO).compare(Map.of(put, etcd), Map.of(put, here)).getFirst();
    return AcceptedDifference.of(firstWith(fault), finding).isPresent();
  }

  @Test
  void aStopMayEndAWatchWithAStatusOnlyIfItFailsOnEtcd() {
    Activity watch = new Activity(Library.JETCD, 1, Kind.WATCH);
    Map<String, String> stopped = Map.of("UNAVAILABLE", "UNAVAILABLE etcdserver: server stopped");
    Map<String, String> cut = Map.of("INTERNAL", "INTERNAL Received unexpected EOS on empty DATA frame from server");
    for (Map<String, String> errors : List.of(Map.<String, String>of(), cut)) {
      Observation etcd = new Observation(null, 1, 1, Duration.ZERO, errors);
      Observation here = new Observation(null, 1, 1, Duration.ZERO, stopped);
      Finding finding = new Judge(Duration.ZERO).compare(Map.of(watch, etcd), Map.of(watch, here)).getFirst();
      assertThat(AcceptedDifference.of(firstWith(Fault.STOP), finding).isEmpty()).isEqualTo(errors.isEmpty());
      assertThat(AcceptedDifference.of(firstWith(Fault.CUT), finding)).isEmpty();
    }
  }

  @Test
  void theProxyMayKeepTheCodeOnlyOfAnErrorThatEtcdsProxyGivesToo() {
    assertThat(acceptsUnavailable(Route.GRPC_PROXY, "UNKNOWN: etcdserver: request timed out")).isTrue();
    assertThat(acceptsUnavailable(Route.GRPC_PROXY, "UNKNOWN: etcdserver: leader changed")).isFalse();
    assertThat(acceptsUnavailable(Route.GRPC_PROXY, "UNKNOWN: etcdserver: request timed out, possibly")).isFalse();
    assertThat(acceptsUnavailable(Route.NGINX, "UNKNOWN: etcdserver: request timed out")).isFalse();
  }

  private static boolean acceptsUnavailable(Route route, String errorOnEtcd) {
    Activity put = new Activity(Library.JETCD, 1, Kind.PUT);
    Map<String, String> timeout = Map.of("UNAVAILABLE", "UNAVAILABLE: etcdserver: request timed out");
    Observation etcd = new Observation(null, 9, 8, Duration.ZERO, Map.of("UNKNOWN", errorOnEtcd));
    Observation here = new Observation(null, 9, 8, Duration.ZERO, timeout);
    Finding finding = new Judge(Duration.ZERO).compare(Map.of(put, etcd), Map.of(put, here)).getFirst();
    return AcceptedDifference.of(first(scenario -> scenario.setting().route() == route), finding).isPresent();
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
}

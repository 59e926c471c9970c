package dev.kvorum.healing.succession;

import static dev.kvorum.healing.succession.TestStates.CLUSTER;
import static dev.kvorum.healing.succession.TestStates.empty;
import static dev.kvorum.healing.succession.TestStates.joined;
import static dev.kvorum.healing.succession.TestStates.log;
import static dev.kvorum.healing.succession.TestStates.replies;
import static dev.kvorum.healing.succession.TestStates.running;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.healingpb.Machine;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.testing.Combinations;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterSurveyTest {
  /// The leader of term 1 was cut off with four entries that it has not committed.
  private static final String DEPOSED = "111111";
  private static final String COMMITTED = "11222";

  private record Log(long commitIndex, String terms) {
    long committedEntries() {
      return terms.equals(DEPOSED) ? 2 : terms.length();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void theBestDataHasEveryCommittedEntryThatAnyMemberHolds(int count) {
    List<Log> choices =
        List.of(
            new Log(1, "1"), new Log(1, DEPOSED), new Log(2, DEPOSED), new Log(1, "112"), new Log(4, "1122"),
            new Log(1, COMMITTED));
    for (List<Log> logs : Combinations.of(choices, count)) {
      List<MemberState> states =
          IntStream.range(0, count)
              .mapToObj(n -> running(n, 0, 0).setLog(log(logs.get(n).commitIndex(), logs.get(n).terms())).build())
              .toList();
      Log best = logs.get(states.indexOf(ClusterSurvey.bestData(states, List.of(CLUSTER))));
      assertThat(logs).allMatch(other -> other.committedEntries() <= best.committedEntries());
    }
  }

  @Test
  void soundDataOfTheLatestClusterComesBeforeALongerLog() {
    MemberState old = running(1, 3, 3).setLog(log(5, COMMITTED)).build();
    MemberState later = running(2, 3, 3).setClusterId(88).build();
    MemberState damaged = later.toBuilder().setIsDamaged(true).build();
    assertThat(ClusterSurvey.bestData(List.of(old, later), List.of(88L, CLUSTER))).isEqualTo(later);
    assertThat(ClusterSurvey.bestData(List.of(old, damaged), List.of(88L, CLUSTER))).isEqualTo(old);
    assertThat(ClusterSurvey.bestData(List.of(later, empty(3).build()), List.of(CLUSTER))).isNull();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPlanLeavesOutARemovedMemberUnlessItWasJoining(boolean wasJoining) {
    MemberState.Builder member = joined(1, 2).addRemovedIds(3);
    member.addKnownMembersBuilder().setMember(running(3, 5, 5).getMembers(2)).setIsJoining(wasJoining);
    List<String> names = new ClusterSurvey(replies(member)).machines().stream().map(Machine::getName).toList();
    assertThat(names).contains("m1", "m2", "m4", "m5").hasSize(wasJoining ? 5 : 4);
  }

  @Test
  void aMemberOfAnotherClusterIsNotReached() {
    ClusterSurvey survey =
        new ClusterSurvey(
            replies(running(1, 5, 5), running(2, 5, 5).setClusterId(88), empty(3).setTokenHash(2), empty(4)));
    assertThat(survey.reached()).extracting(MemberState::getName).containsExactly("m1", "m4");
  }
}

package dev.kvorum.healing.join;

import static dev.kvorum.healing.join.TestMembers.learner;
import static dev.kvorum.healing.join.TestMembers.urls;
import static dev.kvorum.healing.join.TestMembers.voter;
import static dev.kvorum.healing.join.TestMembers.voters;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.healing.join.ForceRules.Decision;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.testing.Combinations;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Member 1 starts with `--force-new-cluster` for the second time in a row.
class ForceRulesTest {
  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5})
  void theFlagIsIgnoredExactlyIfAQuorumRuns(int size) {
    for (List<Boolean> runs : Combinations.of(List.of(false, true), size - 1)) {
      Map<List<String>, List<ClusterMember>> running = new HashMap<>();
      for (int i = 0; i < runs.size(); i++) {
        if (runs.get(i)) {
          running.put(urls(i + 2L), voters(size));
        }
      }
      assertThat(new ForceRules(1, voters(size), running).decide())
          .as("%s", runs)
          .isEqualTo(running.size() + 1 > size / 2 ? Decision.IGNORE : Decision.WAIT);
    }
  }

  @Test
  void anOnlyMemberDoesNotWait() {
    assertThat(new ForceRules(1, voters(1), Map.of()).decide()).isEqualTo(Decision.FORCE);
  }

  @Test
  void learnersAreKeptAndMakeNoQuorum() {
    List<ClusterMember> twoVoters = List.of(voter(1), voter(2), learner(3));

    assertThat(new ForceRules(1, List.of(voter(1), learner(2)), Map.of()).decide()).isEqualTo(Decision.IGNORE);
    assertThat(new ForceRules(1, twoVoters, Map.of(urls(3), twoVoters)).decide()).isEqualTo(Decision.WAIT);
  }

  @Test
  void aQuorumOfANewerListCounts() {
    List<ClusterMember> newer = List.of(voter(1), voter(4), voter(5));

    assertThat(new ForceRules(1, voters(3), Map.of(urls(4), newer, urls(5), newer)).decide())
        .isEqualTo(Decision.IGNORE);
  }

  @Test
  void aSurvivorWithAnOlderListMakesNoQuorum() {
    assertThat(new ForceRules(1, voters(5), Map.of(urls(2), voters(3))).decide()).isEqualTo(Decision.WAIT);
  }

  @Test
  void aCloneOfARunningMemberSplitsOff() {
    assertThat(new ForceRules(1, voters(2), Map.of(urls(1), voters(2), urls(2), voters(2))).decide())
        .isEqualTo(Decision.FORCE);
  }
}

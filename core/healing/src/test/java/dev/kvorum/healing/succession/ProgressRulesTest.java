package dev.kvorum.healing.succession;

import static dev.kvorum.healing.succession.TestStates.PLAN;
import static dev.kvorum.healing.succession.TestStates.empty;
import static dev.kvorum.healing.succession.TestStates.joined;
import static dev.kvorum.healing.succession.TestStates.pledged;
import static dev.kvorum.healing.succession.TestStates.recovery;
import static dev.kvorum.healing.succession.TestStates.replies;
import static dev.kvorum.healing.succession.TestStates.running;
import static dev.kvorum.healing.succession.TestStates.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.clusterpb.CommandResponse;
import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.testing.Combinations;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProgressRulesTest {
  private enum Member {
    SILENT, PLEDGED, LEARNER, NOT_READY, VOTER
  }

  private static CommandResponse.Builder decide(boolean isOverdue, MemberState.Builder... states) {
    return new ProgressRules(recovery(), replies(states), isOverdue).decide();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPlanIsDoneWhenTheSuccessorServesAndEachMemberHasItsRoleOrIsLongSilent(boolean isOverdue) {
    for (List<Member> members : Combinations.of(List.of(Member.values()), 2)) {
      List<MemberState.Builder> states = new ArrayList<>();
      for (int n = 1; n <= 2; n++) {
        switch (members.get(n - 1)) {
          case PLEDGED -> states.add(pledged(n));
          case LEARNER -> states.add(joined(n, 0));
          case NOT_READY -> states.add(joined(n, 2).setIsReady(false));
          case VOTER -> states.add(joined(n, 2));
          case SILENT -> {}
        }
      }
      boolean isDone =
          members.contains(Member.VOTER)
              && members.stream().allMatch(each -> each == Member.VOTER || (isOverdue && each == Member.SILENT));
      assertThat(decide(isOverdue, states.toArray(MemberState.Builder[]::new)).getState()).as("%s", members)
          .isEqualTo(isDone ? CommandResponse.State.DONE : CommandResponse.State.RUNNING);
    }
  }

  @Test
  void aSilentMemberIsNamedDuringTheWaitAndAtTheEnd() {
    assertThat(decide(true, joined(1, 0)).getProgress()).contains("do not answer: m2. Start them, or remove them");
    assertThat(decide(true, joined(1, 1)).getProgress()).contains("complete", "do not answer: m2", "only one voter");
  }

  @Test
  void aPlanIsCompleteOnlyAfterAWrite() {
    MemberState.Builder first = joined(1, 2).setSettings(settings());
    assertThat(decide(true, first, joined(2, 2)).getProgress()).isEqualTo("trying a write");
    first.getWriteCheckBuilder().setPlanId(PLAN).setFailure("database space exceeded");
    assertThatThrownBy(() -> decide(true, first, joined(2, 2))).hasMessageContaining("refuses writes: database space");
    first.getWriteCheckBuilder().clearFailure();
    assertThat(decide(false, first, joined(2, 2)).getState()).isEqualTo(CommandResponse.State.DONE);
  }

  @Test
  void aWaitAndAFailureNameTheirCause() {
    assertThat(decide(true, pledged(2)).getProgress()).contains("Start m1", "--founder-lost");
    assertThat(decide(true, joined(1, 1), pledged(2).setActivity("no room")).getProgress()).contains("m2 (no room)");
    assertThatThrownBy(() -> decide(false, running(1, 5, 5))).hasMessageContaining("interrupted");
    assertThatThrownBy(() -> decide(false, running(1, 5, 5).setFailedPlanId(PLAN).setFailure("wrong key")))
        .hasMessageContaining("wrong key");
    Lineage rival = recovery().getResult().toBuilder().setPlanId(8).setClusterId(88).setFoundedAtMillis(9).build();
    assertThatThrownBy(() -> decide(false, pledged(1), empty(2).setLineage(rival)))
        .hasMessageContaining("another recovery has taken effect");
  }
}

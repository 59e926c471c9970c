package dev.kvorum.healing.succession;

import static dev.kvorum.healing.succession.TestStates.CLUSTER;
import static dev.kvorum.healing.succession.TestStates.PLAN;
import static dev.kvorum.healing.succession.TestStates.empty;
import static dev.kvorum.healing.succession.TestStates.recovery;
import static dev.kvorum.healing.succession.TestStates.running;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.testing.Combinations;
import java.util.List;
import org.junit.jupiter.api.Test;

class LineagesTest {
  private final Lineage successor = recovery().getResult();

  private boolean follows(MemberState.Builder member) {
    Lineage own = Lineages.of(member.build());
    return Lineages.afterHearing(own, successor, member.build()).getPlanId() == successor.getPlanId();
  }

  @Test
  void aReturningMemberFollowsTheSuccessorWhateverItsTokenAndACloneOrAStrangerDoesNot() {
    assertThat(List.of(running(3, 5, 5), empty(3), running(3, 5, 5).setTokenHash(2))).allMatch(this::follows);
    MemberState.Builder forced = running(1, 1, 1).setTokenHash(2);
    assertThat(List.of(running(9, 5, 5), empty(9), forced, empty(3).setTokenHash(2), running(3, 5, 5).setClusterId(88)))
        .noneMatch(this::follows);
  }

  @Test
  void aMemberThatHasMissedItsRemovalAndRecoveredAloneFollowsALaterSuccessor() {
    Lineage.Builder alone = successor.toBuilder().setClusterId(88).setPlanId(8).setFoundedAtMillis(-1);
    alone.addMachinesBuilder().addAllPeerUrls(empty(9).getPeerUrlsList());

    assertThat(follows(running(9, 0, 0).setClusterId(88).setLineage(alone))).isTrue();
    assertThat(follows(running(8, 0, 0).setClusterId(88).setLineage(alone))).as("its clone").isFalse();
  }

  @Test
  void ofTwoSuccessorsTheLaterOneReplacesTheOtherOnBothSides() {
    Lineage later =
        successor.toBuilder().setClusterId(88).setPlanId(8).setFoundedAtMillis(1_000).setRevision(1).build();
    assertThat(List.of(Lineages.merge(successor, later), Lineages.merge(later, successor)))
        .containsOnly(
            later.toBuilder()
                .clearAncestorIds()
                .addAllAncestorIds(List.of(successor.getClusterId(), CLUSTER))
                .setRevision(successor.getRevision())
                .build());
  }

  @Test
  void theCommandsOfAClusterAndOfItsSuccessorsHaveOneOrder() {
    List<Lineage> order =
        List.of(
            Lineage.newBuilder().setClusterId(CLUSTER).setVersion(9).setPlanId(9).build(),
            successor,
            successor.toBuilder().setIsReported(true).build(),
            successor.toBuilder().setPlanId(PLAN + 1).build(),
            successor.toBuilder().setVersion(2).setPlanId(1).build(),
            successor.toBuilder().setClusterId(88).addAncestorIds(successor.getClusterId()).build());
    for (List<Lineage> two : Combinations.of(order, 2)) {
      assertThat(Lineages.isLater(two.getFirst(), two.getLast()))
          .isEqualTo(order.indexOf(two.getFirst()) > order.indexOf(two.getLast()));
    }
  }
}

package dev.kvorum.healing.succession;

import static dev.kvorum.healing.succession.TestStates.CLUSTER;
import static dev.kvorum.healing.succession.TestStates.PLAN;
import static dev.kvorum.healing.succession.TestStates.empty;
import static dev.kvorum.healing.succession.TestStates.joined;
import static dev.kvorum.healing.succession.TestStates.recovery;
import static dev.kvorum.healing.succession.TestStates.running;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.testing.Combinations;
import java.util.List;
import org.junit.jupiter.api.Test;

class LineagesTest {
  private final Lineage successor = recovery().getResult();

  @Test
  void aReturningMemberFollowsTheSuccessorAndACloneOrAStrangerDoesNot() {
    Lineage sibling = successor.toBuilder().setClusterId(88).setPlanId(8).build();
    assertThat(List.of(running(3, 5, 5), empty(3))).allMatch(member -> Lineages.concerns(successor, member.build()));
    assertThat(
            List.of(
                running(9, 5, 5), empty(9), running(3, 5, 5).setTokenHash(2), empty(3).setTokenHash(2),
                running(3, 5, 5).setClusterId(88), running(3, 5, 5).setLineage(sibling), joined(2, 2)))
        .noneMatch(member -> Lineages.concerns(successor, member.build()));
    assertThat(Lineages.concerns(Lineage.getDefaultInstance(), empty(3).build())).isFalse();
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

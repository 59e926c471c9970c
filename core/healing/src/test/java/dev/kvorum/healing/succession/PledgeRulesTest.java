package dev.kvorum.healing.succession;

import static dev.kvorum.healing.succession.TestStates.CLUSTER;
import static dev.kvorum.healing.succession.TestStates.empty;
import static dev.kvorum.healing.succession.TestStates.joined;
import static dev.kvorum.healing.succession.TestStates.log;
import static dev.kvorum.healing.succession.TestStates.pledged;
import static dev.kvorum.healing.succession.TestStates.recovery;
import static dev.kvorum.healing.succession.TestStates.replies;
import static dev.kvorum.healing.succession.TestStates.running;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.api.healingpb.StoredSuccession;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PledgeRulesTest {
  private final Plan plan = recovery();

  private static @Nullable String objection(Plan plan, StateQueries.Replies pledged, MemberState.Builder... returned) {
    return PledgeRules.objection(plan, pledged, replies(returned).states());
  }

  @Test
  void aMemberPledgesOnlyAsItWasSurveyed() {
    assertThat(PledgeRules.refusal(plan, running(1, 5, 5).build())).isNull();
    assertThat(PledgeRules.refusal(plan, running(2, 5, 5).setRunId(0).build())).isNull();
    assertThat(PledgeRules.refusal(plan, running(2, 5, 5).setHasLeader(true).build())).contains("has a leader again");
    for (MemberState.Builder changed :
        List.of(
            running(1, 5, 5).setRunId(0), running(2, 5, 5).setClusterId(88), empty(2), running(3, 5, 5),
            running(9, 5, 5), running(2, 5, 5).setLineage(Lineage.newBuilder().setPlanId(8).setClusterId(88)))) {
      assertThat(PledgeRules.refusal(plan, changed.build())).contains("has changed");
    }
  }

  @Test
  void theFounderObjectsIfALogHasGrownBeyondItsSource() {
    MemberState.Builder longer = pledged(2).setLog(log(1, "111"));
    assertThat(objection(plan, replies(pledged(2), pledged(1)))).isNull();
    assertThat(objection(plan, replies(pledged(1), longer))).contains("the logs have changed");
    Plan fromBackup = plan.toBuilder().setBackupEnd(empty(0).setClusterId(CLUSTER).setLog(log(3, "111"))).build();
    assertThat(objection(fromBackup, replies(pledged(1), longer))).isNull();
    assertThat(objection(fromBackup, replies(pledged(1).setLog(log(1, "1111"))))).isNotNull();
  }

  @Test
  void theFounderObjectsIfALostMemberHasReturnedWithALeaderOrWithLaterWrites() {
    StateQueries.Replies pledged = replies(pledged(1), pledged(2));
    assertThat(objection(plan, pledged, running(3, 5, 5), empty(4))).isNull();
    assertThat(objection(plan, pledged, running(3, 5, 5).setClusterId(88).setHasLeader(true))).isNull();
    assertThat(objection(plan, pledged, running(3, 5, 5).setHasLeader(true))).contains("m3 has a leader again");
    assertThat(objection(plan, pledged, running(3, 5, 5).setLog(log(3, "112")))).contains("the logs have changed");
  }

  @Test
  void anEarlierPledgeEndsWhenItsPlanHasBeenCarriedOut() {
    Lineage founded = plan.getResult();
    Lineage next = founded.toBuilder().setClusterId(88).addAncestorIds(founded.getClusterId()).build();
    Plan second = Plan.newBuilder().setResult(next).build();
    StoredSuccession stored = StoredSuccession.newBuilder().setPledge(second).addEarlierPledges(plan).build();
    Lineage old = Lineage.newBuilder().setClusterId(CLUSTER).build();

    assertThat(PledgeRules.withLineage(stored, old)).isEqualTo(stored.toBuilder().setLineage(old).build());
    assertThat(PledgeRules.withLineage(stored, founded))
        .isEqualTo(StoredSuccession.newBuilder().setLineage(founded).setPledge(second).build());
    assertThat(PledgeRules.withLineage(stored, next)).isEqualTo(StoredSuccession.newBuilder().setLineage(next).build());
  }

  @Test
  void aPlanIsWithdrawnOnlyByAFounderWithOlderDataAndWithoutThePlan() {
    assertThat(PledgeRules.isWithdrawn(plan, running(1, 5, 5).build())).isTrue();
    Plan ofFencedFounder = plan.toBuilder().setFounderClusterId(CLUSTER - 1).build();
    assertThat(PledgeRules.isWithdrawn(ofFencedFounder, running(1, 5, 5).build())).isTrue();
    assertThat(List.of(pledged(1), joined(1, 1), running(1, 5, 5).setLineage(plan.getResult()), empty(1)))
        .noneMatch(founder -> PledgeRules.isWithdrawn(plan, founder.build()));
  }
}

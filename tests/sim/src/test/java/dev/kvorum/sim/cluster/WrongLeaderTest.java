package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.host.HealingEvent;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A leader with a changed value under valid checksums, and a follower that needs its database.
class WrongLeaderTest {
  private final HealingStage run = new HealingStage(3);
  private final Node leader = run.leader();
  private final Node lagging = run.follower(0);
  private final Node third = run.follower(1);

  /// Only the leader and the lagging member reach each other afterwards.
  private void changeLeadersValue() {
    run.write();
    run.isolate(List.of(third));
    assertThat(run.volume(leader).changeCanaryAndChecksums()).isTrue();
    run.cluster.network().heal();
    run.isolate(List.of(third));
  }

  @Test
  void aLaggingMemberKeepsItsRightValueAndIsAWitnessAgainstTheLeader() {
    run.isolate(List.of(lagging));
    changeLeadersValue();

    run.await(() -> run.stepsOf(lagging).contains(HealingStep.HASH_MISMATCH));
    run.stage.pass(20 * SECOND);
    assertThat(run.volume(lagging).holdsChangedCanary()).isFalse();

    run.cluster.network().heal();
    run.assertHeals();
    assertThat(run.stepsOf(leader)).contains(HealingStep.SET_ASIDE);
  }

  @Test
  void aStartingMemberIsNotTakenForOneThatCannotDecide() {
    SimDisk backup = third.disk().copy();
    run.isolate(List.of(lagging));
    changeLeadersValue();
    run.volume(third).restoreFiles(backup);
    run.cluster.network().heal();
    run.cluster.network().partition(List.of(third.address()), List.of(leader.address()));

    run.await(() -> run.stepsOf(lagging).contains(HealingStep.HASH_MISMATCH));
    run.stage.pass(20 * SECOND);
    assertThat(run.volume(lagging).holdsChangedCanary()).isFalse();
  }

  @Test
  void aCopyOfTheWrongValueDoesNotOutvoteTheRightOneAlsoAfterARestart() {
    run.isolate(List.of(lagging));
    run.stage.ask(leader, Request.DeleteRange.of(Canary.KEY, Bytes.EMPTY));
    long revision = run.stage.ask(leader, Request.Put.of(Canary.KEY, Bytes.utf8(Canary.VALUE))).revision();
    run.stage.ask(leader, new Request.Compact(revision, true));
    changeLeadersValue();
    run.await(() -> run.volume(lagging).holdsChangedCanary());
    run.stage.pass(10 * SECOND);
    lagging.kill();

    List<HealingEvent> reports = new ArrayList<>();
    run.cluster.onHealingStep((node, event) -> reports.add(event));
    run.cluster.network().heal();
    run.stage.pass(30 * SECOND);
    assertThat(reports).anyMatch(event -> SelfHealing.isTie(event) && event.why().contains("unconfirmed copy"));
    assertThat(run.stepsOf(third)).doesNotContain(HealingStep.DAMAGE_FOUND);

    run.volume(leader).repairCanary();
    run.assertHeals();
    run.await(() -> !run.volume(lagging).holdsUnconfirmedCopy());
  }

  @Test
  void aLaggingMemberWithAWrongValueIsReplacedAlthoughItKnowsTooFewOfThePresentMembers() {
    run.cluster.addMachines(2).forEach(Node::healSoon);
    run.awaitHealth();
    run.await(() -> run.cluster.nodes().stream().noneMatch(node -> run.volume(node).holdsUnconfirmedCopy()));
    run.isolate(List.of(lagging));
    for (Node node : run.cluster.nodes().stream().filter(node -> node != lagging).limit(2).toList()) {
      run.volume(node).wipe();
      run.await(() -> node.isReady() && node.isIntactVoter());
    }
    run.write();
    assertThat(run.volume(lagging).changeCanaryAndChecksums()).isTrue();
    run.cluster.network().heal();
    run.assertHeals();
  }

  @Test
  void aLaggingMemberWithAWrongValueOfItsOwnIsReplaced() {
    run.isolate(List.of(lagging));
    run.write();
    assertThat(run.volume(lagging).changeCanaryAndChecksums()).isTrue();
    run.cluster.network().heal();
    run.assertHeals();
  }
}

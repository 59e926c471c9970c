package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.HealingStage.memberOf;
import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// One member was started with `--force-new-cluster`, and keeps the flag. The cluster has grown to three members since.
class ForcedStartTest {
  private final HealingStage run = new HealingStage(1);
  private final Node forced = run.leader();
  private List<Node> others = List.of();

  @BeforeEach
  void recoverAndGrow() {
    restart(true);
    run.await(forced::isReady);
    others = SelfHealing.addMachines(run.cluster, 2);
    others.forEach(Node::healSoon);
    run.assertHeals();
  }

  private void restart(boolean hasFlag) {
    forced.configure(options -> options.withForceNew(hasFlag));
    forced.kill();
  }

  private void assertKeepsItsMembers() {
    run.await(forced::isReady);
    assertThat(memberOf(forced).membership().members()).hasSize(3);
    run.assertHeals();
  }

  private void assertIsAloneWithin(long nanos) {
    run.cluster.judgeOnly(Set.of("starts", "runs", "nothing throws"));
    forced.startAfter(0);
    assertThat(run.stage.within(nanos, forced::isReady)).isTrue();
    assertThat(memberOf(forced).membership().members()).hasSize(1);
    assertThat(run.readCanary(forced)).contains(Canary.VALUE);
  }

  @Test
  void restartsKeepTheCluster() {
    for (int i = 0; i < 2; i++) {
      restart(true);
      assertKeepsItsMembers();
    }
  }

  @Test
  void aRestartKeepsTheClusterThatNeedsThisMemberForItsQuorum() {
    run.isolate(List.of(others.getFirst()));
    restart(true);
    run.await(forced::isReady);

    run.cluster.network().heal();
    assertKeepsItsMembers();
  }

  @Test
  void aRestartOfAllMembersKeepsTheCluster() {
    run.cluster.nodes().forEach(Node::kill);
    assertKeepsItsMembers();
  }

  @Test
  void theFlagWorksAgainWhenTheQuorumIsLost() {
    others.forEach(node -> run.volume(node).wipe());
    restart(true);
    assertIsAloneWithin(15 * SECOND);
  }

  @Test
  void theFlagWorksAtOnceAfterAStartWithoutIt() {
    restart(false);
    assertKeepsItsMembers();
    run.isolate(List.of(forced));
    restart(true);
    assertIsAloneWithin(3 * SECOND);
  }
}

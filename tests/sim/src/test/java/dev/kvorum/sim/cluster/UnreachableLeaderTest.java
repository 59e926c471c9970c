package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.simdisk.SimDisk;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// A member that the others can call, and that cannot call them: it has their old addresses, or a firewall is between.
class UnreachableLeaderTest {
  private final HealingStage run = new HealingStage(3);
  private final Node node = run.follower(0);

  @Test
  void theMemberFollowsTheLeader() {
    run.cluster.network().blockDials(node.address());
    node.kill();
    node.startAfter(0);

    assertThat(run.stage.within(5 * SECOND, node::isReady)).isTrue();
    run.assertHeals();
  }

  @Test
  void theMemberVotesWhenItsVoteIsNeeded() {
    Node other = run.follower(1);
    node.kill();
    run.write();
    run.isolate(List.of(run.leader()));
    run.cluster.network().blockDials(node.address());
    node.startAfter(0);

    assertThat(run.stage.within(10 * SECOND, () -> node.isReady() && Stage.leads(other))).isTrue();
    assertThat(run.cluster.finding()).isNull();
  }

  @Test
  void theMemberRefusesALeaderFromAnotherHistory() {
    List<Node> older = List.of(run.leader(), run.follower(1));
    List<SimDisk> images = older.stream().map(each -> each.disk().copy()).toList();
    run.write();
    run.cluster.judgeOnly(Set.of("runs"));
    run.cluster.network().blockDials(node.address());
    run.isolate(List.of(node));
    older.forEach(each -> run.volume(each).restoreImage(images.get(older.indexOf(each))));
    node.kill();
    run.await(() -> older.stream().allMatch(Node::isReady));
    run.cluster.network().heal();
    run.cluster.network().blockDials(node.address());

    run.stage.pass(10 * SECOND);

    assertThat(HealingStage.memberOf(node).hasLeader()).isFalse();
    assertThat(run.cluster.finding()).isNull();
  }
}

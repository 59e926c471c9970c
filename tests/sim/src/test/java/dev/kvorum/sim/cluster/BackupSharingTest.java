package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.BackupStage.statusOf;
import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.sim.backup.BackupPlan;
import dev.kvorum.sim.backup.MemoryStore;
import dev.kvorum.sim.backup.SimBackup;
import dev.kvorum.sim.backup.StoreFault;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Followers notice when they and the leader do not reach the same store.
class BackupSharingTest {
  private final BackupStage run = new BackupStage(3);
  private final Node odd = run.follower();

  private List<Node> lacking() {
    run.write(3);
    run.stage.pass(3 * BackupStage.OPTIONS.idleNanos());
    return run.cluster.nodes().stream()
        .filter(node -> node != run.leader() && statusOf(node).lacksLeadersObjects())
        .toList();
  }

  private void restartWithEmptyStore(Node node) {
    BackupPlan plan = new BackupPlan(BackupStage.OPTIONS, BackupKeys.NONE, SECOND / 50);
    new SimBackup(run.cluster, run.stage.random.split(), plan, new MemoryStore());
    node.kill();
    run.await(node::isReady);
  }

  @Test
  void aChangeOfTheLeaderIsNoFailure() {
    assertThat(lacking()).isEmpty();
    run.stage.moveLeaderTo(odd);
    assertThat(lacking()).isEmpty();
    assertThat(run.cluster.nodes()).allMatch(node -> statusOf(node).failures() == 0);
  }

  @Test
  void aFollowerReportsAStoreThatFailsUntilItWorksAgain() {
    run.backup.inject(StoreFault.OUTAGE, List.of(odd));
    assertThat(lacking()).containsExactly(odd);
    run.inject(StoreFault.NONE);
    assertThat(lacking()).isEmpty();
  }

  @Test
  void aFollowerWithAnotherStoreCountsFailures() {
    restartWithEmptyStore(odd);
    assertThat(lacking()).containsExactly(odd);
    assertThat(statusOf(odd).failures()).isPositive();
  }

  @Test
  void allFollowersNoticeALeaderWithAnotherStore() {
    restartWithEmptyStore(odd);
    run.stage.moveLeaderTo(odd);
    assertThat(lacking()).hasSize(2).doesNotContain(odd);
  }
}

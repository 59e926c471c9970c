package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.consensus.LeaderTransfers;
import dev.kvorum.sim.client.KvClient;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.state.request.Request;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// Three members, a lease of some minutes, and a change of leader.
class CheckpointTest {
  private static final Bytes KEY = Bytes.utf8("k");

  private Stage stage;

  private Answer ask(Request request) {
    return stage.ask(stage.cluster.nodes().getFirst(), request);
  }

  /// A key on a lease of 400 s, and a new leader after 310.
  private void play(boolean leaseCheckpoint, boolean isPlanned) {
    stage = new Stage(1, Scenarios.quiet(leaseCheckpoint));
    Cluster cluster = stage.cluster;
    cluster.heal(cluster.nodes());
    ask(new Request.LeaseGrant(400, 7));
    ask(new Request.Put(KEY, KEY, 7, false, false, false));
    stage.pass(310 * SECOND - stage.scheduler.now());
    if (!isPlanned) {
      Node old = Objects.requireNonNull(cluster.leader());
      Objects.requireNonNull(old.host()).pause(5 * SECOND);
      stage.pass(6 * SECOND);
      assertThat(cluster.leader()).isNotNull().isNotSameAs(old);
      return;
    }
    Node heir = cluster.nodes().stream().filter(node -> node != cluster.leader()).findFirst().orElseThrow();
    Node leader = Objects.requireNonNull(cluster.leader());
    HealingStage.memberOf(leader).transfers().transferTo(heir.id(), LeaderTransfers.Ttls.REMAINING, () -> {}, _ -> {});
    assertThat(stage.within(SECOND, () -> Stage.leads(heir))).isTrue();
  }

  private boolean isThere(int atSeconds) {
    stage.pass(atSeconds * SECOND - stage.scheduler.now());
    Answer answer = ask(KvClient.everything());
    assertThat(stage.cluster.finding()).isNull();
    return !((Answer.Ranged) answer).kvs().isEmpty();
  }

  @Test
  void theTimeALeaseHasLeftSurvivesAChangeOfLeader() {
    play(true, false);
    assertThat(isThere(399)).isTrue();
    assertThat(isThere(430)).isFalse();
  }

  /// The checkpoint alone, which is 10 s old, would keep the lease for longer.
  @Test
  void aTransferOfThePlacementPassesOnLessTimeThanTheLastCheckpoint() {
    play(true, true);
    assertThat(isThere(399)).isTrue();
    assertThat(isThere(405)).isFalse();
  }

  /// etcd's default.
  @Test
  void withoutCheckpointsANewLeaderGivesItAllItsTimeAgain() {
    play(false, false);
    assertThat(isThere(700)).isTrue();
    assertThat(isThere(730)).isFalse();
  }
}

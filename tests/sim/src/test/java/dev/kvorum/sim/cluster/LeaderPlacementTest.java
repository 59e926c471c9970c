package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.Member;
import dev.kvorum.member.placement.Reason;
import dev.kvorum.sim.net.Weather;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.Tier;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Priorities, the operator's choice, and what must not move the leader.
class LeaderPlacementTest {
  private static final long MILLISECOND = SECOND / 1_000;

  /// The ten seconds for which the preferred member must have been fit, and the time to see that.
  private static final long PREFERRED_NANOS = 13 * SECOND;

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void aPausedRestartingOrDeadFollowerCausesNoTransfer(int members) {
    PlacementStage run = new PlacementStage(1, new long[members]);
    long term = run.term();
    Node follower = run.follower(0);
    for (long nanos = 700 * MILLISECOND; nanos < 10 * SECOND; nanos *= 2) {
      Objects.requireNonNull(follower.host()).pause(nanos);
      run.stage.pass(nanos + SECOND);
      follower.kill();
      run.stage.pass(3 * SECOND);
      follower.stop();
      run.stage.pass(3 * SECOND);
    }
    follower.remove();
    run.stage.pass(10 * SECOND);

    assertThat(run.transfers()).isZero();
    assertThat(run.term()).isEqualTo(term);
    run.end();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 18})
  void lateReportsDoNotMakeAPausedFollowerLookLikeACutLink(long seed) {
    PlacementStage run = new PlacementStage(seed, new long[5]);
    run.cluster.network().weather(new Weather(MILLISECOND, 0, 0, 200, 2 * SECOND));
    for (int pause = 0; pause < 10; pause++) {
      run.stage.pass(8 * SECOND);
      Objects.requireNonNull(run.follower(0).host()).pause(6 * SECOND);
    }

    assertThat(run.transfers()).isZero();
    run.end();
  }

  @Test
  void membersThatJoinCauseNoTransfer() {
    HealingStage run = new HealingStage(3);
    run.cluster.placementJudge().begin();
    long term = HealingStage.memberOf(run.leader()).raftTerm();
    SelfHealing.addMachines(run.cluster, 2).forEach(Node::healSoon);
    run.assertHeals();
    run.stage.pass(5 * SECOND);

    assertThat(run.cluster.counts().keySet()).noneMatch(what -> what.startsWith("transfer"));
    assertThat(HealingStage.memberOf(run.leader()).raftTerm()).isEqualTo(term);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void thePreferredMemberLeadsAfterARollingRestart(int preferred) {
    long[] priorities = new long[3];
    priorities[preferred] = 1;
    PlacementStage run = new PlacementStage(1, priorities);
    run.awaitLeader(run.nodes.get(preferred), PREFERRED_NANOS);
    run.stage.pass(20 * SECOND);
    run.nodes.forEach(node -> restart(run, node));

    run.awaitLeader(run.nodes.get(preferred), PREFERRED_NANOS);
    run.assertAllServe();
    run.end();
  }

  private static void restart(PlacementStage run, Node node) {
    node.stop();
    assertThat(run.stage.within(10 * SECOND, node::isReady)).isTrue();
    run.stage.pass(SECOND);
  }

  @Test
  void oneSlowSyncDoesNotKeepThePreferredMemberOfAnIdleClusterFromLeading() {
    PlacementStage run = withPreferredFollower();
    Node preferred = run.nodes.getFirst();
    run.stage.pass(2 * SECOND);
    preferred.hangLog(50 * MILLISECOND);
    run.stage.ask(run.leader(), Request.Put.of(Bytes.utf8("k"), Bytes.EMPTY));

    run.awaitLeader(preferred, PREFERRED_NANOS);
  }

  @Test
  void aPreferredMemberWithASlowDiskDoesNotLead() {
    PlacementStage run = withPreferredFollower();
    Node preferred = run.nodes.getFirst();
    preferred.slowSyncs(50 * MILLISECOND);
    for (int second = 0; second < 15; second++) {
      run.assertAllServe();
      run.stage.pass(SECOND / 2);
    }

    assertThat(run.transfers()).isZero();
  }

  /// The first member is preferred, but another one has just been elected.
  private static PlacementStage withPreferredFollower() {
    return LongStream.iterate(1, seed -> seed + 1)
        .mapToObj(seed -> new PlacementStage(seed, 1, 0, 0))
        .filter(run -> run.leader() != run.nodes.getFirst())
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aPriorityUndoesTheOperatorsChoiceOnlyAfterAFailure() {
    PlacementStage run = withPreferredFollower();
    Node preferred = run.nodes.getFirst();
    Node before = run.leader();
    Node chosen = run.follower(1);
    run.moveLeader(chosen);
    run.stage.pass(2 * SECOND);
    restart(run, before);
    restart(run, preferred);
    run.stage.pass(Tier.count(25, 1_000) * SECOND);
    assertThat(run.leader()).isSameAs(chosen);

    chosen.kill();
    run.awaitLeader(preferred, PREFERRED_NANOS + 2 * SECOND);
    run.end();
  }

  @Test
  void anOperatorCanChooseThePresentLeader() {
    PlacementStage run = withPreferredFollower();
    run.moveLeader(run.leader());
    run.stage.pass(2 * PREFERRED_NANOS);

    assertThat(run.transfers()).isZero();
    run.end();
  }

  @Test
  void aTransferIsCountedWhenItBegins() {
    PlacementStage run = new PlacementStage(1, new long[3]);
    Member leader = HealingStage.memberOf(run.leader());

    run.moveLeader(run.follower(0));

    assertThat(leader.placement().transfers()).containsOnly(Map.entry(Reason.OPERATOR, 1L));
    run.end();
  }

  /// The first run shows when the transfer for priority begins.
  @Test
  void aPriorityDoesNotInterruptTheOperatorsTransfer() {
    PlacementStage first = withPreferredFollower();
    Node leader = first.leader();
    first.stage.within(PREFERRED_NANOS, () -> !HealingStage.memberOf(leader).placement().transfers().isEmpty());
    PlacementStage run = withPreferredFollower();
    run.stage.pass(first.stage.scheduler.now() - run.stage.scheduler.now() - 100 * MILLISECOND);
    Node chosen = run.follower(1);
    Objects.requireNonNull(chosen.host()).pause(300 * MILLISECOND);

    run.moveLeader(chosen);
    run.stage.pass(2 * PREFERRED_NANOS);

    assertThat(run.leader()).isSameAs(chosen);
    run.end();
  }
}

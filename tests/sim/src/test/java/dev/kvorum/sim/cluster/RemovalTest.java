package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.MemberRemoveRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.call.Caller;
import dev.kvorum.member.call.Reply;
import dev.kvorum.simdisk.Survival;
import dev.kvorum.state.request.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members that leave.
class RemovalTest {
  /// Else it would go on for ever, asking for votes that nobody gives.
  @Test
  void aRemovedMemberThatWasKilledBeforeItCouldStopDoesSoWhenItIsStartedAgain() {
    Stage stage = new Stage(1, Scenarios.quiet(false));
    stage.cluster.heal(stage.cluster.nodes());
    stage.ask(stage.cluster.nodes().getFirst(), Request.Put.of(Bytes.utf8("k"), Bytes.utf8("v")));
    stage.pass(6 * SECOND); // before, members do not count as connected
    Node leader = stage.cluster.leader();
    Node leaving = stage.cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
    MemberRemoveRequest removal = MemberRemoveRequest.newBuilder().setID(leaving.id()).build();
    stage.scheduler.spawn(
        leader.host(), "removal", () -> leader.member().cluster().memberRemove(removal, Caller.LOCAL, deaf()));
    assertThat(stage.within(5 * SECOND, () -> leaving.member().membership().isRemoved(leaving.id()))).isTrue();
    stage.pass(SECOND / 2); // its database has it
    leaving.kill();
    assertThat(stage.within(10 * SECOND, () -> leaving.phase() == Node.Phase.REMOVED)).isTrue();
  }

  /// Of what it has not synced nothing is left. Had it not written down first that the other is out, it would wait for
  /// that one's vote.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void whoHasRemovedTheOnlyOtherVoterLeadsOnAfterAPowerFailure(long seed) {
    Stage stage = new Stage(seed, Scenarios.quiet(2, false));
    stage.cluster.heal(stage.cluster.nodes());
    stage.ask(stage.cluster.nodes().getFirst(), Request.Put.of(Bytes.utf8("k"), Bytes.utf8("v")));
    stage.pass(6 * SECOND);
    Node leader = stage.cluster.leader();
    Node leaving = stage.cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
    MemberRemoveRequest removal = MemberRemoveRequest.newBuilder().setID(leaving.id()).build();
    stage.scheduler.spawn(
        leader.host(), "removal", () -> leader.member().cluster().memberRemove(removal, Caller.LOCAL, deaf()));
    assertThat(stage.within(5 * SECOND, () -> leaving.member().membership().isRemoved(leaving.id()))).isTrue();
    leader.losePower(Survival.NOTHING);
    assertThat(stage.within(10 * SECOND, () -> leaving.phase() == Node.Phase.REMOVED)).isTrue();
    leader.start();
    assertThat(stage.within(20 * SECOND, () -> Stage.leads(leader))).isTrue();
  }

  private static Reply<Encoded> deaf() {
    return new Reply<>() {
      @Override
      public void complete(Encoded answer) {}

      @Override
      public void refuse(EtcdException why) {
        throw new AssertionError(why);
      }
    };
  }
}

package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.MemberAddRequest;
import dev.kvorum.api.etcdserverpb.MemberPromoteRequest;
import dev.kvorum.api.etcdserverpb.MemberRemoveRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.Member;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.simdisk.Survival;
import dev.kvorum.state.request.Request;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Removals and promotions that could leave a cluster without a leader.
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

  /// The operator switches the leader off as soon as it has applied its removal, and its last messages are lost.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void theOtherVoterLeadsAfterTheLeaderHasRemovedItself(long seed) {
    Stage stage = started(seed, 2);
    Node leader = stage.cluster.leader();
    Node other = stage.cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
    MemberRemoveRequest removal = MemberRemoveRequest.newBuilder().setID(leader.id()).build();
    List<Encoded> answers = new ArrayList<>();
    Reply<Encoded> reply = Reply.of(answers::add, deaf()::refuse);
    stage.scheduler.spawn(
        leader.host(), "removal", () -> leader.member().cluster().memberRemove(removal, Caller.LOCAL, reply));

    assertThat(stage.within(SECOND / 10, () -> !answers.isEmpty())).isTrue();
    stage.cluster.network().cut(leader.address(), other.address());
    leader.remove();
    other.losePower(Survival.NOTHING);

    assertThat(stage.within(20 * SECOND, () -> Stage.leads(other))).isTrue();
    assertThat(stage.cluster.finding()).isNull();
  }

  /// A learner gets its promotion, the commit index and later entries in one message. Both machines lose power before
  /// they have synced those entries, and the end of the learner's write is lost.
  @Test
  void aLeaderIsElectedAfterATornWriteOfAPromotion() throws IOException {
    Stage stage = started(1, 1);
    Node leader = stage.cluster.leader();
    Node learner = addLearner(stage, leader);
    stage.cluster.network().cut(leader.address(), learner.address());
    MemberPromoteRequest promotion = MemberPromoteRequest.newBuilder().setID(learner.id()).build();
    stage.scheduler.spawn(
        leader.host(), "promotion", () -> leader.member().cluster().memberPromote(promotion, Caller.LOCAL, deaf()));
    assertThat(stage.within(SECOND, () -> leader.configuration().voters().size() == 2)).isTrue();
    leader.hangLog(10 * SECOND);
    Request.Put put = Request.Put.of(Bytes.utf8("k"), Bytes.utf8("v".repeat(600)));
    for (int i = 0; i < 3; i++) {
      Reply<Encoded> ignored = Reply.of(answer -> {}, why -> {});
      stage.scheduler.spawn(leader.host(), "put", () -> leader.member().kv().put(put, Caller.LOCAL, ignored));
    }
    stage.pass(SECOND / 100);

    learner.losePowerAfter(1);
    stage.cluster.network().heal();
    assertThat(stage.within(SECOND, () -> learner.disk().isOff())).isTrue();
    leader.losePower(Survival.NOTHING);
    learner.losePower(Survival.EVERYTHING);
    dropLastSector(learner);

    assertThat(stage.within(20 * SECOND, () -> stage.cluster.leader() != null)).isTrue();
    assertThat(stage.cluster.finding()).isNull();
  }

  private static void dropLastSector(Node node) throws IOException {
    Path wal = node.config().memberDir().resolve("wal/0000000000000000-0000000000000000.wal");
    byte[] bytes = node.disk().contents(wal);
    int last = bytes.length - 1;
    while (bytes[last] == 0) {
      last--;
    }
    for (int at = last - last % 512; at <= last; at++) {
      node.disk().rot(wal, at, bytes[at] & 0xff);
    }
  }

  private static Stage started(long seed, int members) {
    Stage stage = new Stage(seed, Scenarios.quiet(members, false));
    stage.cluster.heal(stage.cluster.nodes());
    for (int i = 0; i < 10; i++) {
      stage.ask(stage.cluster.nodes().getFirst(), Request.Put.of(Bytes.utf8("k"), Bytes.utf8("v")));
    }
    stage.pass(6 * SECOND); // before, members do not count as connected
    return stage;
  }

  private static Node addLearner(Stage stage, Node leader) {
    Member member = leader.member();
    MemberAddRequest addition =
        MemberAddRequest.newBuilder().addAllPeerURLs(Node.urls("new")).setIsLearner(true).build();
    stage.scheduler.spawn(leader.host(), "addition", () -> member.cluster().memberAdd(addition, Caller.LOCAL, deaf()));
    assertThat(stage.within(SECOND, () -> !leader.configuration().learners().isEmpty())).isTrue();
    long id = leader.configuration().learners().getFirst();
    Node learner = stage.cluster.join("new", id, member.clusterId(), member.membership().members());
    assertThat(stage.within(10 * SECOND, learner::isReady)).isTrue();
    stage.pass(SECOND);
    return learner;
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

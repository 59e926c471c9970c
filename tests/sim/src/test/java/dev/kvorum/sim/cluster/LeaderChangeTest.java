package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvorum.api.etcdserverpb.MoveLeaderRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.Member;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.sim.net.Weather;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What happens to requests in flight when the leader changes. The members are 40 ms apart.
class LeaderChangeTest {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final long MILLISECOND = SECOND / 1_000;
  private static final String OK = "ok";

  private final Stage stage = new Stage(1, Scenarios.quiet(false));
  private final Cluster cluster = stage.cluster;
  private final List<String> answers = new ArrayList<>();

  @BeforeEach
  void start() {
    cluster.heal(cluster.nodes());
    stage.ask(cluster.nodes().getFirst(), Request.Put.of(KEY, KEY));
    cluster.network().weather(new Weather(20 * MILLISECOND, 0, 0, 0, 0));
    stage.pass(SECOND);
  }

  private Node leader() {
    return Objects.requireNonNull(cluster.leader());
  }

  private Node follower() {
    return cluster.nodes().get((cluster.nodes().indexOf(leader()) + 1) % cluster.nodes().size());
  }

  private void call(Node node, BiConsumer<Member, Reply<Encoded>> call) {
    Reply<Encoded> reply = Reply.of(_ -> answers.add(OK), why -> answers.add(why.text()));
    stage.scheduler.spawn(null, "call", () -> call.accept(Objects.requireNonNull(node.member()), reply));
  }

  private void put(Node node) {
    call(node, (member, reply) -> member.kv().put(Request.Put.of(KEY, KEY), Caller.LOCAL, reply));
  }

  @Test
  void aTransferFailsNoRequestAndRepeatsNoWrite() {
    long revision = HealingStage.memberOf(leader()).currentRevision();
    for (int transfer = 0; transfer < 6; transfer++) {
      Node target = follower();
      MoveLeaderRequest move = MoveLeaderRequest.newBuilder().setTargetID(target.id()).build();
      for (int step = 0; step < 40; step++) {
        if (step == 10) {
          call(leader(), (member, reply) -> member.maintenance().moveLeader(move, Caller.LOCAL, reply));
        }
        for (Node node : cluster.nodes()) {
          put(node);
          call(node, (member, reply) -> member.kv().range(Request.Range.at(KEY, Bytes.EMPTY, 0), Caller.LOCAL, reply));
        }
        stage.pass(7 * MILLISECOND);
      }
      assertThat(stage.within(SECOND, () -> cluster.leader() == target)).isTrue();
    }
    stage.pass(3 * SECOND);

    assertThat(answers).hasSize(6 * (1 + 40 * 6)).containsOnly(OK);
    assertThat(HealingStage.memberOf(leader()).currentRevision()).isEqualTo(revision + 6 * 40 * 3);
  }

  @Test
  void aWriteOnItsWayToAPausedLeaderIsAppliedWhenThatMemberReturns() {
    Node follower = follower();
    Objects.requireNonNull(leader().host()).pause(4 * SECOND);
    put(follower);
    stage.pass(6 * SECOND);

    assertThat(answers).containsExactly(OK);
  }

  @Test
  void aWriteOnItsWayToALeaderThatDiesEndsSoonAfterTheNextElection() {
    Node follower = follower();
    Node leader = leader();
    Objects.requireNonNull(leader.host()).pause(30 * SECOND);
    put(follower);
    stage.pass(400 * MILLISECOND);
    leader.kill();
    stage.pass(2_600 * MILLISECOND);

    assertThat(answers).containsExactly(EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL.message());
  }

  @Test
  void writesThatWaitForALeaderAreAppliedOrEndWithEtcdsDeadline() {
    Node follower = follower();
    isolate(follower);
    stage.pass(2 * SECOND);
    Request.Put put = Request.Put.of(KEY, Bytes.wrap(new byte[10_000]));
    for (int i = 0; i < 400; i++) {
      call(follower, (member, reply) -> member.kv().put(put, Caller.LOCAL, reply));
      stage.pass(20 * MILLISECOND);
    }
    assertThat(answers).containsOnly(EtcdError.CONTEXT_DEADLINE_EXCEEDED.message());

    cluster.network().heal();
    stage.pass(8 * SECOND);
    assertThat(answers).hasSize(400).contains(OK).doesNotContain(EtcdError.TOO_MANY_REQUESTS.message());
  }

  /// Cuts the links of `node` in both directions.
  private void isolate(Node node) {
    List<Long> others = cluster.nodes().stream().filter(other -> other != node).map(Node::id).toList();
    cluster.network().partition(List.of(node.id()), others);
  }

  /// The peers close the streams of a silent member, and need a moment to open new ones.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aWriteThatArrivesDuringAPauseOfItsMemberIsApplied(boolean leads) {
    Node paused = leads ? leader() : follower();
    Objects.requireNonNull(paused.host()).pause(6 * SECOND);
    isolate(paused);
    stage.pass(5_900 * MILLISECOND);
    put(paused);
    stage.pass(300 * MILLISECOND);
    cluster.network().heal();
    stage.pass(2 * SECOND);

    assertThat(answers).containsExactly(OK);
  }

  @Test
  void followersDoNotWaitForALeaderThatAsksForTheirVotes() {
    Node leader = leader();
    cluster.nodes().stream().filter(node -> node != leader)
        .forEach(node -> Objects.requireNonNull(node.host()).pause(6 * SECOND));
    stage.pass(5 * SECOND);
    put(leader);
    stage.pass(1_700 * MILLISECOND);

    assertThat(answers).containsExactly(OK);
  }

  @Test
  void aLeaderThatHasSteppedDownKeepsForwardedWritesWhileTheirClientsWait() {
    Node leader = leader();
    Node follower = follower();
    cluster.nodes().forEach(node -> cluster.network().cut(node.id(), leader.id()));
    assertThat(stage.within(3 * SECOND, () -> cluster.leader() == null)).isTrue();
    cluster.network().heal();
    put(follower);
    stage.pass(100 * MILLISECOND);
    cluster.nodes().forEach(this::isolate);
    stage.pass(3 * SECOND);
    cluster.network().heal();
    stage.pass(3_500 * MILLISECOND);

    assertThat(answers).containsExactly(OK);
  }

  @Test
  void aWriteKeepsItsWholeTimeIfTheSameLeaderIsHeardAgain() {
    Node follower = follower();
    isolate(follower);
    put(follower);
    stage.pass(2_500 * MILLISECOND);
    cluster.network().heal();
    stage.pass(4 * SECOND);
    assertThat(answers).isEmpty();

    stage.pass(SECOND);
    assertThat(answers).singleElement().asString().startsWith(EtcdError.TIMEOUT.message());
  }

  @Test
  void aQuestionToASilentLeaderGoesToTheNextOne() {
    Node follower = follower();
    Objects.requireNonNull(leader().host()).pause(30 * SECOND);
    LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder().setID(7).build();
    call(follower, (member, reply) -> member.leases().timeToLive(request, Caller.LOCAL, reply));
    stage.pass(2 * SECOND);

    assertThat(answers).containsExactly(OK);
  }
}

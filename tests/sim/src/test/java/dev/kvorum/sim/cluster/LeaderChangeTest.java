package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvorum.api.etcdserverpb.MoveLeaderRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.Member;
import dev.kvorum.member.call.Caller;
import dev.kvorum.member.call.Reply;
import dev.kvorum.sim.net.Weather;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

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
  void aWriteOnItsWayToASilentLeaderEndsSoonAfterTheNextElection() {
    Node follower = follower();
    Objects.requireNonNull(leader().host()).pause(30 * SECOND);
    put(follower);
    stage.pass(3 * SECOND);

    assertThat(answers).containsExactly(EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL.message());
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

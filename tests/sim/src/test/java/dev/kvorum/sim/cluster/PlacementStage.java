package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.etcdserverpb.MoveLeaderRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.Member;
import dev.kvorum.member.placement.Reason;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// A cluster that has settled with its leader, under the eyes of the placement judge.
final class PlacementStage {
  private static final Bytes KEY = Bytes.utf8("k");

  final Stage stage;
  final Cluster cluster;
  final List<Node> nodes;
  private int writes;

  /// @param priorities one for each member
  PlacementStage(long seed, long... priorities) {
    stage = new Stage(seed, Scenarios.quiet(priorities.length, false));
    cluster = stage.cluster;
    nodes = List.copyOf(cluster.nodes());
    cluster.prioritize(node -> nodes.contains(node) ? priorities[nodes.indexOf(node)] : 0);
    cluster.placementJudge().begin();
    cluster.heal(nodes);
    stage.ask(nodes.getFirst(), Request.Put.of(KEY, KEY));
    stage.pass(SECOND);
  }

  Node leader() {
    return Objects.requireNonNull(cluster.leader());
  }

  Node follower(int number) {
    return nodes.stream().filter(node -> node != leader()).toList().get(number);
  }

  long term() {
    return HealingStage.memberOf(leader()).raftTerm();
  }

  void awaitLeader(Node node, long withinNanos) {
    assertThat(stage.within(withinNanos, () -> cluster.leader() == node)).as(node.name() + " leads").isTrue();
  }

  /// As `etcdctl move-leader`, which must succeed.
  void moveLeader(Node target) {
    Member leader = HealingStage.memberOf(leader());
    MoveLeaderRequest request = MoveLeaderRequest.newBuilder().setTargetID(target.id()).build();
    List<String> answers = new ArrayList<>();
    Reply<Encoded> reply =
        cluster.placementJudge().moving(leader, target, Reply.of(_ -> answers.add(""), why -> answers.add(why.text())));
    stage.scheduler.spawn(null, "operator", () -> leader.maintenance().moveLeader(request, Caller.LOCAL, reply));
    stage.within(10 * SECOND, () -> !answers.isEmpty());
    assertThat(answers).containsExactly("");
  }

  void cut(Node one, Node other) {
    cluster.network().partition(List.of(one.address()), List.of(other.address()));
  }

  /// The transfers that members have begun by themselves.
  int transfers() {
    return Stream.of(Reason.values())
        .filter(reason -> reason != Reason.OPERATOR && reason != Reason.STOP)
        .mapToInt(cluster.placementJudge()::transfers)
        .sum();
  }

  /// Each member takes a write, and the next member reads it.
  void assertAllServe() {
    for (int i = 0; i < nodes.size(); i++) {
      String value = "value " + ++writes + ".";
      assertThat(stage.ask(nodes.get(i), Request.Put.of(KEY, Bytes.utf8(value)))).isNotInstanceOf(Answer.Refused.class);
      Answer read = stage.ask(nodes.get((i + 1) % nodes.size()), Request.Range.of(KEY, Bytes.EMPTY));
      assertThat(read.toString()).contains(value);
    }
  }

  /// No judge has a finding.
  void end() {
    assertThat(cluster.finding()).isNull();
    cluster.end();
  }
}

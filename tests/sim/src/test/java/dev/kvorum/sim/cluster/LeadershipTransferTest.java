package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.Member;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// Puts that followers forward while the leader hands its leadership over.
class LeadershipTransferTest {
  private static final int PUTS = 200;

  @Test
  void eachForwardedPutIsAppliedOnce() {
    Stage stage = new Stage(1, Scenarios.quiet(3, false, 1000, 1000));
    List<Node> nodes = stage.cluster.nodes();
    stage.cluster.heal(List.of());
    stage.cluster.startAll();
    assertThat(stage.within(30 * SECOND, () -> stage.cluster.nodes().stream().allMatch(Node::isReady))).isTrue();
    Node leader = nodes.stream().filter(Stage::leads).findFirst().orElseThrow();
    List<Member> followers =
        nodes.stream().filter(node -> node != leader).map(node -> Objects.requireNonNull(node.member())).toList();

    List<String> results = new ArrayList<>();
    for (int i = 0; i < PUTS; i++) {
      if (i == PUTS / 10) {
        Objects.requireNonNull(leader.member()).handOver(() -> {});
      }
      followers.get(i % 2).kv().put(
          Request.Put.of(Bytes.utf8("k"), Bytes.utf8("v")),
          Caller.LOCAL,
          Reply.of(response -> results.add("OK"), error -> results.add(error.text())));
      stage.pass(SECOND / 5000);
    }

    assertThat(stage.within(10 * SECOND, () -> results.size() == PUTS)).isTrue();
    stage.pass(SECOND);
    assertThat(Stage.leads(leader)).isFalse();
    assertThat(results).containsOnly("OK");
    assertThat(followers.getFirst().currentRevision()).isEqualTo(1 + PUTS);
  }
}

package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.sim.net.Weather;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The writes of a lone client are served, or time out as in etcd.
class QueuedWritesTest {
  private final Stage stage = new Stage(1, Scenarios.quiet(3, false, 100_000, 100_000));
  private final List<String> results = new ArrayList<>();

  private Node leader() {
    stage.cluster.heal(List.of());
    stage.cluster.startAll();
    assertThat(stage.within(30 * SECOND, () -> stage.cluster.nodes().stream().allMatch(Node::isReady))).isTrue();
    stage.pass(SECOND);
    return Objects.requireNonNull(stage.cluster.leader());
  }

  private void put(Node node, int count) {
    for (int i = 0; i < count; i++) {
      Objects.requireNonNull(node.member()).kv().put(
          Request.Put.of(Bytes.utf8("k"), Bytes.utf8("v" + i)),
          Caller.LOCAL,
          Reply.of(response -> results.add("OK"), error -> results.add(error.text())));
    }
    assertThat(stage.within(30 * SECOND, () -> results.size() == count)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"600, 1, true", "600, 1, false", "1200, 1, true", "1200, 1, false", "0, 700, true", "0, 700, false"})
  void aBurstIsServedInTimeOnSlowDisksAndOverLongDistances(long syncMillis, long roundTripMillis, boolean atLeader) {
    Node leader = leader();
    List<Node> nodes = stage.cluster.nodes();
    nodes.forEach(node -> node.slowSyncs(syncMillis * 1_000_000));
    stage.cluster.network().weather(new Weather(roundTripMillis * 500_000, 0, 0, 0, 0));

    put(nodes.stream().filter(node -> (node == leader) == atLeader).findFirst().orElseThrow(), 10_000);

    assertThat(stage.cluster.finding()).isNull();
    assertThat(results.stream().distinct()).containsExactly("OK");
  }

  @Test
  void atAHungApplyLoopItTimesOut() {
    Node leader = leader();
    stage.cluster.nodes().forEach(node -> Objects.requireNonNull(node.host()).starve("apply", 20 * SECOND));

    put(leader, 1_000);

    assertThat(results).containsOnly("etcdserver: request timed out");
  }
}

package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.placement.Reason;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Measures the time without a leader. Plain Raft would take at least a second to detect the loss.
class FastElectionTest {
  private static Node leader(Cluster cluster) {
    return cluster.nodes().stream().filter(Stage::leads).findFirst().orElseThrow();
  }

  private static Node follower(Cluster cluster) {
    return cluster.nodes().stream().filter(node -> !Stage.leads(node)).findFirst().orElseThrow();
  }

  private static boolean hasLeader(Node node) {
    return node.member() != null && node.member().hasLeader();
  }

  private static Stage led(long seed, int members) {
    Stage stage = new Stage(seed, Scenarios.quiet(members, false));
    Cluster cluster = stage.cluster;
    cluster.heal(cluster.nodes());
    assertThat(stage.within(30 * SECOND, () -> cluster.nodes().stream().anyMatch(Stage::leads))).isTrue();
    stage.pass(3 * SECOND);
    return stage;
  }

  /// @return the others
  private static List<Node> cutOffLeader(Cluster cluster) {
    Node leader = leader(cluster);
    List<Node> others = cluster.nodes().stream().filter(node -> node != leader).toList();
    cluster.network().partition(List.of(leader.id()), others.stream().map(Node::id).toList());
    return others;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void aLeaderWhoseProcessEndsIsFollowedWithinHalfAnElectionTimeout(long seed) {
    Stage stage = led(seed, 3);

    leader(stage.cluster).kill();

    assertThat(stage.within(SECOND / 2, () -> stage.cluster.nodes().stream().anyMatch(Stage::leads))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void theWritesOfALeaderSucceedWhenItsFollowersHaveRestarted(long seed) {
    Stage stage = led(seed, 3);
    Node leader = leader(stage.cluster);
    List<Node> others = stage.cluster.nodes().stream().filter(node -> node != leader).toList();
    List<String> results = new ArrayList<>();
    others.forEach(Node::kill);
    Reply<Encoded> reply = Reply.of(_ -> results.add("OK"), why -> results.add(why.text()));
    HealingStage.memberOf(leader).kv().put(Request.Put.of(Bytes.utf8("k"), Bytes.EMPTY), Caller.LOCAL, reply);
    stage.pass(3 * SECOND);

    others.forEach(Node::start);

    stage.within(5 * SECOND, () -> !results.isEmpty());
    assertThat(results).containsExactly("OK");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void aLeaderThatFallsSilentIsFollowedSoonAfterOneElectionTimeout(long seed) {
    Stage stage = led(seed, seed % 3 == 0 ? 5 : 3);

    List<Node> others = cutOffLeader(stage.cluster);

    assertThat(stage.within(SECOND * 5 / 4, () -> others.stream().anyMatch(Stage::leads))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void theVoterWithTheNextPriorityFollowsALostLeader(long seed) {
    long[] priorities = {0, 0, 0, 0, 9};
    int next = (int) (seed % 4);
    priorities[next] = 5;
    PlacementStage placed = new PlacementStage(seed, priorities);
    Node preferred = placed.nodes.getLast();
    placed.awaitLeader(preferred, 60 * SECOND);
    placed.stage.pass(SECOND);

    if (seed <= 4) {
      preferred.kill();
    } else {
      cutOffLeader(placed.cluster);
    }

    List<Node> others = placed.nodes.subList(0, 4);
    assertThat(placed.stage.within(SECOND * 5 / 4, () -> others.stream().anyMatch(Stage::leads))).isTrue();
    assertThat(Stage.leads(others.get(next))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void aShorterSilenceCostsNobodyHisLeader(long seed) {
    Stage stage = led(seed, 3);

    List<Node> others = cutOffLeader(stage.cluster);

    assertThat(stage.within(SECOND * 3 / 4, () -> !others.stream().allMatch(FastElectionTest::hasLeader))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void aMemberThatHasJustStartedBearsAsLongASilence(long seed) {
    Stage stage = led(seed, 3);
    Node started = follower(stage.cluster);
    started.kill();
    started.start();
    assertThat(stage.within(30 * SECOND, () -> hasLeader(started))).isTrue();

    cutOffLeader(stage.cluster);

    assertThat(stage.within(SECOND * 3 / 4, () -> !hasLeader(started))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void aFollowerThatAloneMissesTheLeaderDoesNotOverthrowIt(long seed) {
    Stage stage = led(seed, 3);
    Node leader = leader(stage.cluster);
    Node deaf = follower(stage.cluster);
    stage.pass(SECOND);
    long term = HealingStage.memberOf(leader).raftTerm();

    stage.cluster.network().cut(leader.id(), deaf.id());

    assertThat(stage.within(10 * SECOND, () -> Stage.leads(deaf))).isFalse();
    // the only change is the leader's own transfer to the third member
    assertThat(HealingStage.memberOf(leader).placement().transfers()).containsOnlyKeys(Reason.CUT_LINK);
    assertThat(HealingStage.memberOf(deaf).raftTerm()).isEqualTo(term + 1);
  }
}

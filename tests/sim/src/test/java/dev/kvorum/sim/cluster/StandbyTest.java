package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.Member;
import dev.kvorum.member.request.Caller;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A restarted member stands by only while its cluster does not need it.
class StandbyTest {
  private static final long TIMEOUT = 60 * SECOND;

  private final List<String> events = new ArrayList<>();
  private Stage stage;
  private Node leader;
  /// In the order in which they campaign.
  private List<Node> followers;

  @BeforeEach
  void startThreeMembers() {
    startCluster(3);
  }

  private void startCluster(int size) {
    stage = new Stage(1, Scenarios.quiet(size, false, 1000, 1000));
    stage.cluster.heal(List.of());
    stage.cluster.startAll();
    assertThat(stage.within(30 * SECOND, () -> stage.cluster.nodes().stream().allMatch(Node::isReady))).isTrue();
    leader = stage.cluster.nodes().stream().filter(Stage::leads).findFirst().orElseThrow();
    followers =
        stage.cluster.nodes().stream().filter(node -> node != leader).sorted(Comparator.comparing(Node::id)).toList();
  }

  private Member standBy(Node node) {
    Member member = Objects.requireNonNull(node.member());
    member.standBy(TIMEOUT, () -> events.add("start"), () -> events.add("end"));
    stage.pass(SECOND / 100);
    return member;
  }

  private Member restartAndStandBy(Node node) {
    node.kill();
    node.start();
    assertThat(stage.within(30 * SECOND, node::isReady)).isTrue();
    return standBy(node);
  }

  private String health(Member member) {
    List<String> answers = new ArrayList<>();
    member.probe(true, Caller.LOCAL, trouble -> answers.add(trouble == null ? "ok" : trouble));
    assertThat(stage.within(10 * SECOND, () -> !answers.isEmpty())).isTrue();
    return answers.getFirst();
  }

  @Test
  void aReturningFollowerReplicatesButIsNotReadyUntilItEndsItsStandby() {
    Member member = restartAndStandBy(followers.getFirst());
    long revision = member.currentRevision();
    stage.ask(leader, Request.Put.of(Bytes.utf8("k"), Bytes.utf8("v")));
    stage.pass(5 * SECOND);
    assertThat(events).containsExactly("start");
    assertThat(member.currentRevision()).isEqualTo(revision + 1);
    assertThat(health(member)).isEqualTo("etcdserver: the member is starting");

    member.endStandby();
    member.endStandby();
    stage.pass(SECOND);
    assertThat(events).containsExactly("start", "end");
    assertThat(health(member)).isEqualTo("ok");
  }

  @Test
  void standbyEndsAfterItsTimeout() {
    restartAndStandBy(followers.getFirst());
    stage.pass(TIMEOUT - SECOND);
    assertThat(events).containsExactly("start");
    stage.pass(2 * SECOND);
    assertThat(events).containsExactly("start", "end");
  }

  @Test
  void aMemberDoesNotStandByAtItsFirstStart() {
    standBy(followers.getFirst());
    assertThat(events).containsExactly("end");
  }

  @Test
  void aLoneMemberDoesNotStandBy() {
    startCluster(1);
    restartAndStandBy(leader);
    assertThat(events).containsExactly("end");
  }

  @Test
  void aMemberThatTheClusterWaitedForDoesNotStandBy() {
    followers.forEach(Node::kill);
    stage.pass(10 * SECOND);
    followers.getFirst().start();
    assertThat(stage.within(30 * SECOND, followers.getFirst()::isReady)).isTrue();
    standBy(followers.getFirst());
    assertThat(events).containsExactly("end");
  }

  @Test
  void standbyEndsWhenAnotherMemberFails() {
    restartAndStandBy(followers.getFirst());
    stage.pass(SECOND);
    followers.getLast().kill();
    assertThat(stage.within(SECOND, () -> events.contains("end"))).isTrue();
  }

  @Test
  void aMemberInStandbyLeavesLeadershipToAnother() {
    startCluster(5);
    restartAndStandBy(followers.getFirst());
    stage.pass(SECOND);
    leader.kill();
    assertThat(stage.within(5 * SECOND, () -> followers.stream().anyMatch(Stage::leads))).isTrue();
    assertThat(Stage.leads(followers.getFirst())).isFalse();
  }
}

package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.Member;
import dev.kvorum.member.config.HealingOptions;
import dev.kvorum.member.host.HealingEvent;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.sim.client.MemberOperator;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/// A self-healing cluster that is founded and holds the [Canary]. A supervisor restarts each process that ends.
final class HealingStage {
  static final HealingOptions OPTIONS = HealingOptions.DEFAULT.withSelfHeal().withDetection(true, 4 << 20, 2 * SECOND);

  final Stage stage;
  final Cluster cluster;
  private final SelfHealing health;
  private final Map<Node, List<HealingEvent>> events = new HashMap<>();

  HealingStage(int members) {
    this(1, members, OPTIONS);
  }

  HealingStage(long seed, int members, HealingOptions options) {
    stage = new Stage(seed, Scenarios.quiet(members, false, 5, 2, options));
    cluster = stage.cluster;
    health = new SelfHealing(cluster, new Trouble(cluster, stage.random.split()), stage.random.split());
    cluster.onHealingStep((node, event) -> eventsOf(node).add(event));
    cluster.heal(cluster.nodes());
    awaitHealth();
    stage.ask(leader(), Request.Put.of(Canary.KEY, Bytes.utf8(Canary.VALUE)));
    write();
    events.clear();
  }

  private List<HealingEvent> eventsOf(Node node) {
    return events.computeIfAbsent(node, none -> new ArrayList<>());
  }

  List<HealingStep> stepsOf(Node node) {
    return eventsOf(node).stream().map(HealingEvent::step).toList();
  }

  Node leader() {
    return Objects.requireNonNull(cluster.leader());
  }

  Node follower(int number) {
    return cluster.nodes().stream().filter(node -> node != leader()).toList().get(number);
  }

  static Member memberOf(Node node) {
    return Objects.requireNonNull(node.member());
  }

  Volume volume(Node node) {
    return new Volume(cluster, node);
  }

  List<Long> voters() {
    return cluster.configurations().newest().voters();
  }

  void isolate(List<Node> some) {
    cluster.network().partition(
        some.stream().map(Node::address).toList(),
        cluster.nodes().stream().filter(node -> !some.contains(node)).map(Node::address).toList());
  }

  /// Removes the member, and switches its machine off for good. The lists of the others stay as they are.
  void remove(Node node) {
    MemberOperator operator = new MemberOperator(cluster, stage.random.split());
    repeatUntil(() -> operator.remove(node.id()), () -> !voters().contains(node.id()));
    node.remove();
    await(() -> health.isHealthy() && cluster.leader() != null);
  }

  /// Sends an operator's request once a second, because it goes to a random member and can be refused.
  void repeatUntil(Runnable request, BooleanSupplier isDone) {
    for (int i = 0; i < 20 && !isDone.getAsBoolean(); i++) {
      stage.scheduler.spawn(null, "operator", request);
      stage.pass(SECOND);
    }
    assertThat(isDone.getAsBoolean()).isTrue();
  }

  void quarantine(Node node) {
    cluster.ledger().damaged(node.id());
    memberOf(node).damage().found("a finding of the test");
  }

  /// Writes so much that a new member needs a snapshot, and lets the members store it.
  void write() {
    for (int i = 0; i < 10; i++) {
      stage.ask(leader(), Request.Put.of(Bytes.utf8("k"), Bytes.utf8("v" + i)));
    }
    stage.pass(SECOND / 2);
  }

  void await(BooleanSupplier condition) {
    for (int i = 0; i < 1_200 && !condition.getAsBoolean(); i++) {
      stage.pass(SECOND / 10);
    }
    assertThat(condition.getAsBoolean()).as(health.describe()).isTrue();
  }

  void awaitHealth() {
    await(health::isHealthy);
  }

  /// All machines become voters that serve the original value, and no judge has a finding.
  void assertHeals() {
    awaitHealth();
    for (Node node : cluster.members()) {
      assertThat(readCanary(node)).contains(Canary.VALUE);
    }
    assertThat(cluster.finding()).isNull();
  }

  String readCanary(Node node) {
    return stage.ask(node, Request.Range.of(Canary.KEY, Bytes.EMPTY)).toString();
  }

  /// The member reports `reason`, and the voters stay as they are.
  void assertWaits(Node node, String reason) {
    List<Long> before = voters();
    eventsOf(node).clear();
    await(() -> eventsOf(node).stream().anyMatch(e -> e.step() == HealingStep.WAITING && e.why().contains(reason)));
    stage.pass(4 * SECOND);
    assertThat(voters()).isEqualTo(before);
    assertThat(stepsOf(node)).doesNotContain(HealingStep.FOUNDED, HealingStep.JOINED, HealingStep.SET_ASIDE);
  }
}

package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.format.History;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.host.HealingEvent;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.sim.backup.BackupPlan;
import dev.kvorum.sim.backup.MemoryStore;
import dev.kvorum.sim.backup.SimBackup;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Self-healing members with empty volumes, beside a store that earlier clusters at the same addresses have written.
/// Each such cluster has a stage of its own, because the judges know only one log.
final class RestoreStage {
  /// Three times what the [BackupStage#OPTIONS] allow between two segments.
  static final long SILENCE_NANOS = 33 * SECOND;

  final Stage stage;
  final Cluster cluster;
  final SimBackup backup;
  final List<HealingEvent> events = new ArrayList<>();
  private final SelfHealing health;

  RestoreStage(long seed, int members, BackupKeys keys, MemoryStore store) {
    stage = new Stage(seed, Scenarios.quiet(members, false, 5, 2, HealingStage.OPTIONS));
    cluster = stage.cluster;
    health = new SelfHealing(cluster, new Trouble(cluster, stage.random.split()), stage.random.split());
    BackupPlan plan = new BackupPlan(BackupStage.OPTIONS, keys, SECOND / 50);
    backup = new SimBackup(cluster, stage.random.split(), plan, store);
    cluster.onHealingStep((node, event) -> events.add(event));
  }

  RestoreStage withReadReplica() {
    cluster.allowLearners(2);
    cluster.addReadReplica(2);
    return this;
  }

  /// With `--backup-auto-restore`.
  RestoreStage start() {
    cluster.restoreAutomatically();
    return startWithoutFlag();
  }

  RestoreStage startWithoutFlag() {
    cluster.heal(cluster.nodes());
    return this;
  }

  void await(BooleanSupplier condition) {
    assertThat(stage.within(300 * SECOND, condition)).as(health.describe()).isTrue();
  }

  RestoreStage awaitHealth() {
    for (int i = 0; i < 1_200 && !health.isHealthy(); i++) {
      stage.pass(SECOND / 4);
    }
    assertThat(health.isHealthy()).as(health.describe()).isTrue();
    return this;
  }

  Node first() {
    return cluster.nodes().getFirst();
  }

  Answer ask(Request request) {
    return stage.ask(first(), request);
  }

  /// Waits until the backup has the write.
  History put(String value) {
    assertThat(ask(Request.Put.of(Canary.KEY, Bytes.utf8(value)))).isNotInstanceOf(Answer.Refused.class);
    return backup.awaitCatchUp();
  }

  long revision() {
    return HealingStage.memberOf(first()).currentRevision();
  }

  long count(HealingStep step) {
    return events.stream().filter(event -> event.step() == step).count();
  }

  void assertServes(String value) {
    awaitHealth();
    for (Node node : cluster.nodes()) {
      assertThat(stage.ask(node, Request.Range.of(Canary.KEY, Bytes.EMPTY)).toString()).contains(value);
    }
    assertThat(count(HealingStep.FOUNDED) + count(HealingStep.DAMAGE_FOUND)).isZero();
  }

  /// All members report `reason`, and none starts.
  void assertWaits(String reason) {
    events.clear();
    await(() -> events.stream().filter(event -> event.why().contains(reason)).count() >= cluster.nodes().size());
    stage.pass(SILENCE_NANOS + 5 * SECOND);
    assertThat(events).allMatch(event -> event.step() == HealingStep.WAITING);
  }
}

package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.restore.Verification;
import dev.kvorum.backup.ship.BackupOptions;
import dev.kvorum.backup.ship.BackupStatus;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.store.ObjectStore;
import dev.kvorum.sim.backup.BackupPlan;
import dev.kvorum.sim.backup.MemoryStore;
import dev.kvorum.sim.backup.SimBackup;
import dev.kvorum.sim.backup.StoreFault;
import dev.kvorum.sim.judge.Judges;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.state.request.Request;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/// A cluster whose backup has a snapshot and some entries. A supervisor restarts each process that ends.
final class BackupStage {
  static final BackupOptions OPTIONS = new BackupOptions(SECOND, 10 * SECOND, 3_600 * SECOND, 0, 10, 32 << 10);

  final Stage stage;
  final Cluster cluster;
  final MemoryStore store;
  final SimBackup backup;
  final History history;
  private int writes;

  BackupStage(int members) {
    this(1, Scenarios.quiet(members, false, 5, 1_000), BackupKeys.NONE, new MemoryStore());
  }

  BackupStage(long seed, Scenario scenario, BackupKeys keys, MemoryStore store) {
    this(seed, scenario, OPTIONS, keys, store);
  }

  BackupStage(long seed, Scenario scenario, BackupOptions options, BackupKeys keys, MemoryStore store) {
    this.store = store;
    stage = new Stage(seed, scenario);
    cluster = stage.cluster;
    backup = new SimBackup(cluster, stage.random.split(), new BackupPlan(options, keys, SECOND / 50), store);
    cluster.heal(cluster.nodes());
    history = backup.awaitCatchUp();
    write(3);
    stage.pass(3 * SECOND);
  }

  void await(BooleanSupplier condition) {
    assertThat(stage.within(60 * SECOND, condition)).isTrue();
  }

  Node leader() {
    await(() -> cluster.leader() != null);
    return Objects.requireNonNull(cluster.leader());
  }

  Node follower() {
    return cluster.nodes().stream().filter(node -> node != leader()).findFirst().orElseThrow();
  }

  /// Waits until the machine is a ready voter under a new ID.
  void replace(Node node) {
    long oldId = node.id();
    new Volume(cluster, node).wipe();
    await(() -> node.id() != oldId && node.isReady() && !node.isLearnerByItsOwnAccount());
  }

  static BackupStatus statusOf(Node node) {
    return Objects.requireNonNull(node.backup());
  }

  void inject(StoreFault fault) {
    backup.inject(fault, cluster.nodes());
  }

  /// Each write has a kilobyte.
  void write(int count) {
    for (int i = 0; i < count; i++) {
      Request.Put put = Request.Put.of(Bytes.utf8("k" + i % 3), Bytes.utf8(writes++ + "v".repeat(1_000)));
      assertThat(stage.ask(leader(), put)).isNotInstanceOf(Answer.Refused.class);
    }
  }

  void overflowBuffers() {
    write(40);
  }

  /// The names of the objects in the first history.
  List<String> objects() {
    return store.objects().keySet().stream().filter(name -> name.startsWith(history.name())).toList();
  }

  /// Ends the faults. The backup must catch up and restore to the model's state.
  Verification.Report examine() {
    inject(StoreFault.NONE);
    Verification.Report report = backup.examine(stage.memory);
    assertThat(cluster.finding()).isNull();
    new Judges(stage.memory, 0, cluster.logs().history(), Map.of(), cluster::stalledNanos).judge();
    return report;
  }

  void assertOneHistory(int gaps) {
    Verification.Report report = examine();
    assertThat(report.problems()).isEmpty();
    assertThat(store.list("")).extracting(ObjectStore.Item::name).containsExactly(history.name() + "/");
    assertThat(report.gaps()).hasSize(gaps);
    assertThat(objects()).filteredOn(name -> name.endsWith(".snapshot")).hasSize(1 + gaps);
  }
}

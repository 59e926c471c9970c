package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.format.Position;
import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.backup.restore.Moment;
import dev.kvorum.backup.restore.Replay;
import dev.kvorum.backup.restore.Workspace;
import dev.kvorum.env.MemoryDisk;
import dev.kvorum.sim.backup.BackupPlan;
import dev.kvorum.sim.backup.MemoryStore;
import dev.kvorum.sim.backup.SimBackup;
import dev.kvorum.sim.backup.StoreFault;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which history a leader continues.
class BackupHistoryTest {
  private static BackupStage selfHealing() {
    Scenario scenario = Scenarios.quiet(3, false, 5, 2, HealingStage.OPTIONS);
    return new BackupStage(1, scenario, BackupKeys.NONE, new MemoryStore());
  }

  @Test
  void aRollingRestartKeepsTheHistory() {
    BackupStage run = new BackupStage(3);
    for (Node node : run.cluster.nodes()) {
      run.write(3);
      node.stop();
      run.await(node::isReady);
    }
    run.assertOneHistory(0);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aRestartOfAllMembersKeepsTheHistory(int members) {
    BackupStage run = new BackupStage(members);
    run.write(6);
    run.cluster.nodes().forEach(Node::stop);
    run.write(3);
    run.assertOneHistory(0);
  }

  @Test
  void aPowerFailureOfAllMembersKeepsTheHistory() {
    BackupStage run = new BackupStage(1, Scenarios.quiet(false), BackupKeys.NONE, new MemoryStore());
    run.inject(StoreFault.OUTAGE);
    run.write(6);
    run.stage.pass(SECOND); // the databases now have entries that the store lacks
    run.cluster.powerFails(run.cluster.nodes());
    run.write(3);
    run.assertOneHistory(0);
  }

  @Test
  void aReplacedMemberKeepsTheHistory() {
    BackupStage run = selfHealing();
    Node node = run.follower();
    run.replace(node);
    run.stage.moveLeaderTo(node);
    run.write(3);
    run.assertOneHistory(0);
  }

  @Test
  void aMemberThatIsReplacedDuringAnOutageKeepsTheHistory() {
    BackupStage run = selfHealing();
    run.inject(StoreFault.OUTAGE);
    run.overflowBuffers();
    run.cluster.nodes().forEach(Node::kill);
    run.write(1);
    Node node = run.follower();
    run.replace(node);
    run.stage.moveLeaderTo(node);
    run.assertOneHistory(1);
  }

  @Test
  void aFirstObjectThatArrivesLateBeginsNoSecondHistory() {
    Stage stage = new Stage(1, Scenarios.quiet(false));
    MemoryStore store = new MemoryStore();
    BackupPlan plan = new BackupPlan(BackupStage.OPTIONS, BackupKeys.NONE, SECOND / 50);
    SimBackup backup = new SimBackup(stage.cluster, stage.random.split(), plan, store);
    stage.cluster.startAll();
    assertThat(stage.within(10 * SECOND, () -> !backup.uploads().isEmpty())).isTrue();
    Node first = Objects.requireNonNull(stage.cluster.leader());
    backup.inject(StoreFault.HANG, List.of(first));
    stage.pass(2 * SECOND);
    Objects.requireNonNull(first.host()).pause(5 * SECOND);
    backup.awaitCatchUp();
    backup.inject(StoreFault.NONE, List.of(first));
    stage.pass(6 * SECOND);
    assertThat(backup.examine(stage.memory).problems()).isEmpty();
    assertThat(store.list("")).hasSize(1);
  }

  @Test
  void aSecondClusterWithTheSameIdGetsItsOwnHistory() {
    BackupStage first = new BackupStage(3);
    List<String> before = first.objects();
    BackupStage second = new BackupStage(2, first.cluster.scenario(), BackupKeys.NONE, first.store);
    second.overflowBuffers();
    second.leader().kill();
    assertThat(second.examine().problems()).isEmpty();
    assertThat(second.history.clusterId()).isEqualTo(first.history.clusterId());
    assertThat(first.objects()).isEqualTo(before);

    List<String> ofSecond = second.objects();
    first.leader().kill();
    first.write(3);
    assertThat(first.examine().problems()).isEmpty();
    assertThat(second.objects()).isEqualTo(ofSecond);
    assertThat(first.store.list("")).hasSize(2);
  }

  /// Before it reaches the store, the cluster stays behind the stored log, or passes its end.
  @ParameterizedTest
  @ValueSource(ints = {0, 10})
  void aClusterOnOldDisksGetsItsOwnHistory(int writes) {
    BackupStage old = rolledBackDuringAnOutage();
    List<String> before = old.objects();
    old.write(writes);
    assertThat(old.examine().problems()).isEmpty();
    assertThat(old.objects()).isEqualTo(before);
    assertThat(old.store.list("")).hasSize(2);
  }

  /// A known limit: without the entry, a rollback looks like a long outage.
  @Test
  void aClusterOnOldDisksRecordsAGapIfItsBufferHasDroppedTheLastStoredIndex() {
    BackupStage old = rolledBackDuringAnOutage();
    List<String> before = old.objects();
    old.write(50);
    old.inject(StoreFault.NONE);
    assertThat(old.backup.awaitCatchUp()).isEqualTo(old.history);
    assertThat(BackupStage.statusOf(old.leader()).gaps()).isEqualTo(1);
    assertThat(old.objects()).containsAll(before);
  }

  /// A second run of the same seed has the disks, and the judges, of the time before the last writes.
  private static BackupStage rolledBackDuringAnOutage() {
    BackupStage original = new BackupStage(3);
    original.write(6);
    original.backup.awaitCatchUp();
    BackupStage old = new BackupStage(3);
    assertThat(original.objects()).containsAll(old.objects());
    old.store.objects().putAll(original.store.objects());
    old.cluster.nodes().forEach(Node::kill);
    old.cluster.nodes().forEach(node -> old.cluster.ledger().copied(node.id()));
    old.inject(StoreFault.OUTAGE);
    return old;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void aTimeBeforeARestartIsRefusedIfWritesWereNotShippedThen(int writes) throws IOException {
    BackupStage run = new BackupStage(1);
    run.inject(StoreFault.OUTAGE);
    Position shipped = Objects.requireNonNull(run.history.tail()).end();
    run.write(writes);
    run.stage.pass(20 * SECOND);
    run.leader().kill();
    run.assertOneHistory(0);

    Moment time = new Moment.AtTime(shipped.timeMillis() + 15_000);
    Catalog catalog = Catalog.read(run.history);
    Workspace workspace = new Workspace(new MemoryDisk(), Path.of("/db"), Runnable::run, Workspace.Listener.NONE);
    if (writes > 0) {
      assertThatThrownBy(() -> Replay.to(time, catalog, workspace)).hasMessageContaining("between " + shipped);
    } else {
      try (Replay replay = Replay.to(time, catalog, workspace)) {
        assertThat(replay.position().revision()).isEqualTo(shipped.revision());
      }
    }
  }

  @Test
  void aSnapshotWhoseKeyIsRemovedGetsASuccessor() throws IOException {
    String oldKey = "0".repeat(64) + "\n";
    String newKey = "1".repeat(64) + "\n";
    BackupStage run =
        new BackupStage(1, Scenarios.quiet(1, false, 5, 1_000), BackupKeys.parse(oldKey + newKey), new MemoryStore());
    List<Long> snapshots = new ArrayList<>();

    for (BackupKeys keys : List.of(BackupKeys.parse(newKey + oldKey), BackupKeys.parse(newKey))) {
      run.cluster.backUpTo(each -> run.backup.connect(each, keys));
      run.leader().kill();
      run.stage.pass(15 * SECOND);
      snapshots.add(run.objects().stream().filter(name -> name.endsWith(".snapshot")).count());
    }

    assertThat(snapshots).containsExactly(1L, 2L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberWithAnotherKeyOrNoneWritesNothing(boolean hasKey) {
    SplittableRandom random = new SplittableRandom(1);
    BackupStage run = new BackupStage(1, Scenarios.quiet(false), BackupPlan.drawKey(random), new MemoryStore());
    Node node = run.follower();
    run.cluster.backUpTo(each -> run.backup.connect(each, hasKey ? BackupPlan.drawKey(random) : BackupKeys.NONE));
    node.kill();
    run.await(node::isReady);
    run.stage.moveLeaderTo(node);
    run.stage.pass(SECOND);
    List<String> before = run.objects();
    run.write(3);
    run.await(() -> BackupStage.statusOf(node).failures() > 3);
    assertThat(run.store.objects()).containsOnlyKeys(before);
    run.stage.moveLeaderTo(run.follower());
    run.assertOneHistory(0);
  }
}

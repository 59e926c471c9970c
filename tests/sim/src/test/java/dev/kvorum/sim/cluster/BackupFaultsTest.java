package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.backup.restore.Moment;
import dev.kvorum.backup.restore.Replay;
import dev.kvorum.backup.restore.Verification;
import dev.kvorum.backup.restore.Workspace;
import dev.kvorum.sim.backup.StoreFault;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The backup while the store or the shipping member fails.
class BackupFaultsTest {
  private final BackupStage run = new BackupStage(3);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLeaderThatIsKilledDuringAnUploadLeavesNoGap(boolean isStored) {
    run.write(3);
    run.await(() -> !run.backup.uploads().isEmpty());
    run.await(() -> run.backup.uploads().isEmpty() == isStored);
    run.leader().kill();
    run.write(3);
    run.assertOneHistory(0);
  }

  /// The store begins to hang at one of the calls with which a new leader lists it.
  @ParameterizedTest
  @ValueSource(ints = {1_000, 1_500, 2_000, 2_500, 3_000, 3_500, 4_000})
  void aRoundThatBeganInAnEarlierLeadershipLeavesNoGap(int millisUntilHang) {
    Node other = run.leader();
    Node twice = run.follower();
    run.backup.inject(StoreFault.SLOW, List.of(twice));
    run.stage.moveLeaderTo(twice);
    run.stage.pass(millisUntilHang * SECOND / 1_000);
    run.backup.inject(StoreFault.HANG, List.of(twice));
    run.stage.moveLeaderTo(other);
    run.write(6);
    run.stage.pass(5 * SECOND);

    run.stage.moveLeaderTo(twice);

    run.assertOneHistory(0);
  }

  @Test
  void aSnapshotThatAKillHasCutIsTakenAgain() {
    run.inject(StoreFault.OUTAGE);
    run.overflowBuffers();
    run.inject(StoreFault.NONE);
    run.await(() -> run.backup.uploads().stream().anyMatch(name -> name.endsWith(".snapshot")));
    run.leader().kill();
    run.assertOneHistory(1);
    assertThat(run.backup.uploads()).noneMatch(name -> name.endsWith(".snapshot"));
  }

  @Test
  void aBufferThatFillsJustAfterASnapshotDoesNotWaitForTheInterval() {
    run.inject(StoreFault.OUTAGE);
    run.overflowBuffers();
    run.inject(StoreFault.NONE);
    run.await(() -> run.objects().stream().filter(name -> name.endsWith(".snapshot")).count() == 2);
    for (int i = 0; i < 50; i++) {
      run.write(1);
      run.stage.pass(SECOND / 70);
    }
    run.assertOneHistory(1);
  }

  @Test
  void shortFaultsLeaveNoGap() {
    for (StoreFault fault : StoreFault.values()) {
      run.inject(fault);
      run.write(10);
      run.stage.pass(3 * SECOND);
      run.assertOneHistory(0);
    }
  }

  @Test
  void aLongOutageLeavesARecordedGapAndANewSnapshot() {
    run.inject(StoreFault.OUTAGE);
    run.overflowBuffers();
    run.stage.pass(5 * SECOND);
    for (Node node : run.cluster.nodes()) {
      assertThat(BackupStage.statusOf(node).bufferBytes()).isBetween(1L, BackupStage.OPTIONS.bufferBytesMax());
      assertThat(BackupStage.statusOf(node).progress().getLagNanos()).isGreaterThan(4 * SECOND);
    }
    run.assertOneHistory(1);
    assertThat(BackupStage.statusOf(run.leader()).gaps()).isEqualTo(1);
  }

  @Test
  void aHangingStoreDelaysNoRequestAndAStopByLessThanASecond() {
    run.inject(StoreFault.HANG);
    run.write(1);
    run.await(() -> !run.backup.uploads().isEmpty());
    long begun = run.stage.scheduler.now();
    run.overflowBuffers();
    assertThat(run.stage.scheduler.now() - begun).isLessThan(SECOND);
    Node leader = run.leader();
    leader.stop();
    assertThat(run.stage.within(SECOND, () -> leader.phase() == Node.Phase.DOWN)).isTrue();
    run.assertOneHistory(1);
  }

  @Test
  void aWipedStoreGetsANewBackup() {
    run.store.objects().clear();
    run.stage.pass(BackupStage.OPTIONS.idleNanos());
    run.write(3);
    run.assertOneHistory(0);
  }

  @Test
  void aStoreThatIsWipedUnderWritesGetsANewSnapshot() {
    run.store.objects().clear();
    run.write(3);
    run.stage.pass(BackupStage.OPTIONS.idleNanos());
    assertThat(run.examine().problems()).isNotEmpty().allMatch(problem -> problem.endsWith("is missing"));
  }

  @Test
  void aLogThatIsDeletedUnderWritesGetsANewSnapshot() {
    run.store.objects().keySet().removeIf(name -> name.contains("/log/"));
    run.write(3);
    run.stage.pass(BackupStage.OPTIONS.idleNanos());
    assertThat(run.examine().problems()).singleElement().asString().endsWith("is missing");
  }

  @Test
  void aDamagedTailIsFollowedByANewSnapshot() throws IOException {
    int before = run.objects().size();
    run.write(1);
    run.await(() -> run.objects().size() > before);
    String tail = run.history.pathOf(Objects.requireNonNull(run.history.tail()));
    run.store.objects().put(tail, new byte[0]);
    run.leader().kill();
    run.write(3);
    run.backup.awaitCatchUp();
    Catalog catalog = Catalog.read(run.history);
    Workspace workspace = new Workspace(Databases.disk(), Path.of("/db"), Runnable::run, Workspace.Listener.NONE);
    assertThat(Verification.run(catalog, workspace).problems()).containsExactly(tail + " is cut short");
    try (Replay replay = Replay.to(new Moment.Latest(), catalog, workspace)) {
      assertThat(replay.position().revision()).isEqualTo(run.stage.memory.newestRevision());
    }
    assertThat(run.cluster.finding()).isNull();
  }
}

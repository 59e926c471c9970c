package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.backup.restore.Verification;
import dev.kvorum.backup.restore.Workspace;
import dev.kvorum.backup.ship.BackupOptions;
import dev.kvorum.sim.backup.MemoryStore;
import dev.kvorum.sim.backup.StoreFault;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The retention on a store that is full, or that damages snapshots.
class BackupRetentionTest {
  private static BackupStage stage(long retentionSeconds) {
    BackupOptions options = new BackupOptions(SECOND, 2 * SECOND, 5 * SECOND, retentionSeconds * SECOND, 1, 32 << 10);
    return new BackupStage(1, Scenarios.quiet(3, false, 5, 1_000), options, BackupKeys.NONE, new MemoryStore());
  }

  private static List<String> snapshots(BackupStage run) {
    return run.objects().stream().filter(name -> name.endsWith(".snapshot")).toList();
  }

  @Test
  void aFullStoreLosesItsExpiredObjectsAndIsThenVerifiedAsIntact() throws IOException {
    BackupStage run = stage(12);
    run.await(() -> snapshots(run).size() == 4);
    String oldest = snapshots(run).getFirst();
    run.inject(StoreFault.FULL);

    run.await(() -> !snapshots(run).contains(oldest));
    run.stage.pass(SECOND);

    Workspace workspace = new Workspace(Databases.disk(), Path.of("/db"), Runnable::run, Workspace.Listener.NONE);
    assertThat(Verification.run(Catalog.read(run.history), workspace).problems()).isEmpty();
    assertThat(run.examine().problems()).isEmpty();
  }

  /// The pause begins at one of the calls with which a new leader reads the store.
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void aPausedLeaderDoesNotTakeTheDeletionsOfItsSuccessorForAGap(int secondsUntilPause) {
    BackupStage run = stage(0);
    Node paused = run.follower();
    run.write(1);
    run.backup.inject(StoreFault.SLOW, List.of(paused));
    run.stage.moveLeaderTo(paused);
    run.stage.pass(secondsUntilPause * SECOND);

    Objects.requireNonNull(paused.host()).pause(20 * SECOND);
    for (int i = 0; i < 10; i++) {
      run.stage.pass(3 * SECOND);
      run.write(1);
    }

    assertThat(BackupStage.statusOf(paused).gaps()).isZero();
    assertThat(run.examine().problems()).isEmpty();
  }

  @Test
  void theLastIntactSnapshotStaysUntilANewerOneIsIntact() {
    BackupStage run = stage(0);
    run.inject(StoreFault.DAMAGE);
    String intact = snapshots(run).getLast();

    run.await(() -> snapshots(run).size() == 4);

    assertThat(snapshots(run)).startsWith(intact);
    assertThat(BackupStage.statusOf(run.leader()).failures()).isPositive();
    run.inject(StoreFault.NONE);
    run.await(() -> snapshots(run).size() == 1);
    assertThat(run.examine().problems()).isEmpty();
  }
}

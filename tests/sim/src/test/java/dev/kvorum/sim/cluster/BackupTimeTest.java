package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.backup.restore.Moment;
import dev.kvorum.backup.restore.Replay;
import dev.kvorum.backup.restore.Workspace;
import dev.kvorum.sim.backup.StoreFault;
import dev.kvorum.sim.world.SimClock;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Restores by time, after jumps of the leader's wall clock.
class BackupTimeTest {
  private static final long HOUR_MILLIS = 3_600_000;

  private final BackupStage run = new BackupStage(1);
  private final SimClock clock = run.leader().clock();

  private long revisionAt(long millis) throws IOException {
    Workspace workspace = new Workspace(Databases.disk(), Path.of("/db"), Runnable::run, Workspace.Listener.NONE);
    try (Replay replay = Replay.to(new Moment.AtTime(millis), Catalog.read(run.history), workspace)) {
      return replay.position().revision();
    }
  }

  private void writeAndShip() {
    run.write(1);
    run.stage.pass(3 * SECOND);
  }

  @Test
  void aTimeAfterTheEndIsRefusedAlthoughTheClockWasAheadOnce() {
    clock.jump(8 * HOUR_MILLIS);
    writeAndShip();
    clock.jump(-8 * HOUR_MILLIS);
    writeAndShip();

    assertThatIOException().isThrownBy(() -> revisionAt(clock.wallMillis() + 1_000)).withMessageContaining("set back");
  }

  @Test
  void aTimeThatTheClockHasSkippedIsRefusedButAnIdleTimeIsNot() throws IOException {
    long revision = run.stage.memory.newestRevision();
    run.stage.pass(30 * SECOND);
    long jumpedAt = clock.wallMillis();
    clock.jump(60_000);
    writeAndShip();
    long afterWrite = clock.wallMillis() - 1; // the next write can have the present millisecond
    writeAndShip();

    assertThatIOException().isThrownBy(() -> revisionAt(jumpedAt + 30_000)).withMessageContaining("has no record");
    assertThat(revisionAt(jumpedAt - 15_000)).isEqualTo(revision);
    assertThat(revisionAt(afterWrite)).isEqualTo(revision + 1);
  }

  @Test
  void aJumpWithinOneSegmentIsNoticed() {
    run.inject(StoreFault.OUTAGE);
    clock.jump(HOUR_MILLIS);
    run.write(1);
    clock.jump(-HOUR_MILLIS);
    writeAndShip();
    long afterWrites = clock.wallMillis();
    run.stage.pass(SECOND);
    run.inject(StoreFault.NONE);
    run.backup.awaitCatchUp();

    assertThatIOException().isThrownBy(() -> revisionAt(afterWrites)).withMessageContaining("set back");
  }
}

package dev.kvorum.backup.ship;

import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.format.Position;
import dev.kvorum.env.Clock;
import dev.kvorum.member.MemberView;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Takes a snapshot when one is due or the log has a gap, and deletes expired objects. Owned by the apply loop.
final class SnapshotSchedule {
  private static final String SAVE = "save a snapshot";
  private static final String DELETE = "delete old objects";
  private static final int PAUSE_DOUBLINGS_MAX = 6;

  private final MemberView local;
  private final BackupTarget target;
  private final BackupStatus status;
  private final StoreLoop storeLoop;
  private final Clock clock;
  private final Runnable saved;
  private final Cleanup cleanup;
  private final StorePresence presence;

  private @Nullable ObjectName newest;
  private long dueNanos;
  private long pausedUntilNanos;
  private int failures;
  private boolean isBusy;
  private volatile boolean isStopped;

  /// @param saved runs when the store may have a new snapshot
  SnapshotSchedule(MemberView local, BackupTarget target, BackupStatus status, StorePresence presence, Runnable saved) {
    this.local = local;
    this.target = target;
    this.status = status;
    this.presence = presence;
    this.storeLoop = new StoreLoop("backup-snapshots", local, status);
    this.clock = local.world().clock();
    this.saved = saved;
    this.cleanup = new Cleanup(clock, status, () -> isStopped);
    this.pausedUntilNanos = clock.nanos();
  }

  /// Call it between two entries.
  ///
  /// @param isFresh whether the store was listed for this shipment
  /// @param now the position of the member's state
  void proceed(Shipment shipment, boolean isFresh, Position now) {
    if (isBusy) {
      return;
    }
    ObjectName kept = shipment.oldestKept();
    boolean isDue = !shipment.isRestorable() || isDue(Objects.requireNonNull(shipment.snapshot()));
    if (isDue && clock.nanos() - pausedUntilNanos >= 0) {
      save(shipment, now);
    } else if (isFresh && kept != null) {
      cleanUp(shipment.history(), kept);
    }
  }

  /// Any thread. The store may be full. Then no round ends, and [#proceed] is not called, until there is room.
  void writeFailed(History history, @Nullable ObjectName kept) {
    local.loop().execute(() -> cleanUp(history, kept));
  }

  private void cleanUp(History history, @Nullable ObjectName kept) {
    if (!isBusy && !isStopped) {
      isBusy = true;
      storeLoop.attempt(DELETE, () -> cleanup.run(history, kept), () -> isBusy = false);
    }
  }

  /// The wall clock is read only once for each snapshot. One that is dated in the future counts by its distance.
  private boolean isDue(ObjectName snapshot) {
    if (!snapshot.equals(newest)) {
      newest = snapshot;
      long ageNanos = TimeUnit.MILLISECONDS.toNanos(Math.abs(clock.wallMillis() - snapshot.end().timeMillis()));
      dueNanos = clock.nanos() + Math.max(0, target.options().snapshotNanos() - ageNanos);
    }
    return clock.nanos() - dueNanos >= 0;
  }

  private void save(Shipment shipment, Position now) {
    ObjectName tail = shipment.tail();
    Position end = now.index() > tail.index() ? now : tail.end().at(now.timeMillis());
    int id = target.newId();
    ObjectName name = new ObjectName(ObjectName.Kind.SNAPSHOT, tail.sequence(), end.index(), end, id, tail.id());
    SnapshotUpload upload =
        new SnapshotUpload(local, target, shipment.history(), () -> !isStopped && !local.isDamaged());
    isBusy = true;
    local.storage().openSnapshot(
        database ->
            storeLoop.submit(
                SAVE,
                () -> {
                  upload.run(name, database, () -> prepareStore(shipment));
                  status.succeeded(SAVE);
                  return () -> ended(true);
                },
                () -> ended(false)));
  }

  /// On the store loop. A store that forbids deletions still gets its snapshot.
  private void prepareStore(Shipment shipment) throws IOException {
    presence.check(); // the local copy can have taken minutes
    try {
      cleanup.run(shipment.history(), shipment.oldestKept());
    } catch (IOException e) {
      status.failed(DELETE, e);
    }
  }

  private void ended(boolean isSaved) {
    isBusy = false;
    failures = isSaved ? 0 : Math.min(failures + 1, PAUSE_DOUBLINGS_MAX);
    pausedUntilNanos = clock.nanos() + (isSaved ? 0 : target.options().intervalNanos() << failures);
    saved.run();
  }

  /// Any thread, after the backend loop has ended.
  void stop(long timeoutNanos) throws InterruptedException {
    isStopped = true;
    storeLoop.stop(timeoutNanos);
  }
}

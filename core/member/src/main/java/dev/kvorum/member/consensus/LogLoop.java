package dev.kvorum.member.consensus;

import dev.kvorum.env.Failpoint;
import dev.kvorum.env.Loop;
import dev.kvorum.env.World;
import dev.kvorum.member.apply.DiskFailure;
import dev.kvorum.member.apply.Halt;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.member.request.BackgroundPace;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.HardState;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.Snapshot;
import dev.kvorum.wal.SnapStore;
import dev.kvorum.wal.SyncedExtent;
import dev.kvorum.wal.Wal;
import dev.kvorum.wal.WalCursor;
import dev.kvorum.wal.WalSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The only writer of the WAL. Batches that arrive while a sync runs share the next one (group commit).
///
/// Nothing is reported persisted before its sync returned, and a failed sync is never retried: it halts the member.
public final class LogLoop {
  private static final Logger LOG = LoggerFactory.getLogger(LogLoop.class);
  private static final long SLOW_SYNC_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// A worker writes zeros ahead of the WAL's tail in steps of this size.
  private static final int WRITE_AHEAD_BYTES = 512 << 10;

  private final World world;
  private final Purge purge;
  private final Wal wal;
  private final SnapStore snapStore;
  private final Meters meters;
  private final BackgroundPace background;
  private final Loop loop;
  private List<Message.StorageAppend> unsynced = new ArrayList<>();
  private Consumer<List<Message.StorageAppend>> persisted = done -> {};
  private long markedIndex;

  /// The index of the snapshot that a restart would use: recorded in the WAL, and committed according to the WAL.
  private long startIndex;

  private boolean preparing;
  private boolean closed;
  private volatile SyncTotals syncTotals = SyncTotals.NONE;
  private volatile long wantedIndex = Long.MAX_VALUE;

  public LogLoop(
      World world, MemberConfig config, Wal wal, SnapStore snapStore, long startIndex, Meters meters,
      BackgroundPace background, Halt halt) {
    this.background = background;
    this.world = world;
    this.purge = new Purge(world.disk(), config, snapStore);
    this.wal = wal;
    this.snapStore = snapStore;
    this.startIndex = startIndex;
    this.meters = meters;
    wal.onNewSegment(path -> LOG.atInfo().addKeyValue("path", path.toString()).log("created a new WAL segment"));
    this.loop =
        world.loops().loop("log", Integer.MAX_VALUE, this::syncBatch, failure -> halt.because("log loop", failure));
  }

  public void start() {
    loop.execute(this::prepareSegments);
    purge.announce();
    loop.schedule(Purge.EVERY_NANOS, this::purge);
  }

  /// @param decides whether `message` commits a configuration change; it is then synced even without entries
  /// @param whenDurable gets the durable appends in order, on this loop; must be the same in each call
  void append(
      Message.StorageAppend message, boolean decides, Consumer<List<Message.StorageAppend>> whenDurable) {
    background.beginWait();
    loop.execute(
        () -> {
          persisted = whenDurable;
          try {
            if (!message.snapshot().isEmpty()) {
              mark(message.snapshot());
            }
            world.failpoints().reachDisk(Failpoint.RAFT_BEFORE_SAVE);
            long begun = world.clock().nanos();
            if (decides) {
              appendCommitFirst(message.hardState(), message.entries());
            } else {
              wal.append(message.hardState(), message.entries());
            }
            meters.walWritten(wal.writtenBytes(), world.clock().nanos() - begun);
            if (decides) {
              wal.requireSync();
            }
          } catch (IOException e) {
            throw new DiskFailure("append to the log", e);
          }
          unsynced.add(message);
        });
  }

  /// Writes the commit index before the uncommitted entries. Otherwise a torn write could leave a promoted member with
  /// the longest log, which gives no vote, and without the commit index that lets it campaign.
  private void appendCommitFirst(HardState state, List<Entry> entries) throws IOException {
    int committed = (int) entries.stream().filter(entry -> entry.index() <= state.commit()).count();
    wal.append(state, entries.subList(0, committed));
    wal.append(HardState.EMPTY, entries.subList(committed, entries.size()));
  }

  /// Records a hard state of which only the commit index is new. It is written before whatever the log is given next,
  /// and becomes durable with the next sync. There is no callback.
  void appendCommitIndex(HardState state) {
    if (state.isEmpty()) {
      return;
    }
    loop.executeLazily(
        () -> {
          try {
            wal.append(state, List.of());
          } catch (IOException e) {
            throw new DiskFailure("append to the log", e);
          }
        });
  }

  /// Records a snapshot from the leader whose database is already on disk: first the `.snap` file, then the WAL record.
  private void mark(Snapshot snapshot) throws IOException {
    world.failpoints().reachDisk(Failpoint.RAFT_BEFORE_SAVE_SNAP);
    new SnapshotWriting(world.clock(), meters).save(snapStore, snapshot);
    world.failpoints().reachDisk(Failpoint.RAFT_BEFORE_WAL_SAVE_SNAPSHOT);
    timed(() -> wal.saveSnapshot(WalSnapshot.of(snapshot)));
    world.failpoints().reachDisk(Failpoint.RAFT_AFTER_SAVE_SNAP);
    markedIndex = snapshot.index();
  }

  private void syncBatch() {
    if (unsynced.isEmpty()) {
      return;
    }
    try {
      if (wal.needsSync()) {
        world.failpoints().reachDisk(Failpoint.WAL_BEFORE_SYNC);
        timed(wal::sync);
        world.failpoints().reachDisk(Failpoint.WAL_AFTER_SYNC);
      }
    } catch (IOException e) {
      throw new DiskFailure("sync the log", e);
    }
    List<Message.StorageAppend> done = unsynced;
    unsynced = new ArrayList<>(done.size());
    background.endWaits(done.size());
    world.failpoints().reach(Failpoint.RAFT_AFTER_SAVE);
    releaseBehindReceived(done);
    persisted.accept(done);
    prepareSegments();
  }

  /// An operation that ends with a sync of the WAL.
  @FunctionalInterface
  private interface Sync {
    void run() throws IOException;
  }

  private void timed(Sync sync) throws IOException {
    long begun = world.clock().nanos();
    sync.run();
    long tookNanos = world.clock().nanos() - begun;
    meters.walSynced(tookNanos);
    if (tookNanos > 0) {
      countSync(tookNanos);
    } else { // a manual clock shows the time of a turn only in the next turn
      loop.execute(() -> countSync(world.clock().nanos() - begun));
    }
    if (tookNanos > SLOW_SYNC_NANOS) {
      LOG.atWarn()
          .addKeyValue("took", Duration.ofNanos(tookNanos))
          .addKeyValue("expected-duration", Duration.ofNanos(SLOW_SYNC_NANOS))
          .log("slow fdatasync");
    }
  }

  private void countSync(long tookNanos) {
    SyncTotals before = syncTotals;
    syncTotals = new SyncTotals(before.count() + 1, before.nanos() + tookNanos, wal.writtenBytes());
  }

  /// Any thread.
  public SyncedExtent syncedExtent() {
    return wal.syncedExtent();
  }

  /// See [WalCursor]. Any thread.
  WalCursor openCursor(LongUnaryOperator terms) {
    return new WalCursor(world.disk(), purge.config().walDir(), wal::syncedExtent, terms);
  }

  /// Asks the purge to keep the entries from `index` on. `Long.MAX_VALUE` ends that. Any thread.
  void keepFrom(long index) {
    wantedIndex = index;
  }

  /// The syncs since the start. Any thread.
  public SyncTotals syncTotals() {
    return syncTotals;
  }

  private void releaseBehindReceived(List<Message.StorageAppend> done) {
    for (int i = 0; i < done.size(); i++) {
      Message.StorageAppend message = done.get(i);
      if (!message.snapshot().isEmpty()) {
        startIndex = message.snapshot().index();
        try {
          wal.releaseTo(message.snapshot().index());
          world.failpoints().reachDisk(Failpoint.RAFT_AFTER_WAL_RELEASE);
        } catch (IOException e) {
          throw new DiskFailure("release the log behind a snapshot", e);
        }
      }
    }
  }

  /// Records a snapshot whose `.snap` file is durable already, then releases older segments. `done` runs on this loop.
  public void saveSnapshot(WalSnapshot snapshot, Runnable done) {
    loop.execute(
        () -> {
          if (snapshot.index() < markedIndex) {
            return; // the leader has sent a newer one meanwhile
          }
          markedIndex = snapshot.index();
          try {
            world.failpoints().reachDisk(Failpoint.RAFT_BEFORE_WAL_SAVE_SNAPSHOT);
            timed(() -> wal.saveSnapshot(snapshot));
            wal.releaseTo(snapshot.index());
            snapStore.releaseDatabasesBefore(snapshot.index());
          } catch (IOException e) {
            throw new DiskFailure("record a snapshot in the log", e);
          }
          startIndex = snapshot.index();
          if (purge.config().log().purgeAtSnapshot()) {
            onWorker(() -> purge.run(snapshot.index(), wantedIndex));
          }
          done.run();
        });
  }

  /// Keeps the disk's slow work (new segments, zeroed blocks) off this loop.
  private void prepareSegments() {
    if (preparing) {
      return;
    }
    Runnable ahead = wal.hasSmallSyncs() ? wal.writeAhead(WRITE_AHEAD_BYTES) : null;
    if (ahead == null && !wal.wantsNext()) {
      return;
    }
    preparing = true;
    boolean taken =
        onWorker(
            () -> {
              try {
                if (ahead != null) {
                  ahead.run();
                } else {
                  wal.prepareNext();
                }
                loop.execute(
                    () -> {
                      preparing = false;
                      prepareSegments();
                    });
              } catch (IOException e) {
                // the log loop creates the segment itself when it needs one, and reports the error then
                loop.execute(() -> preparing = false);
              }
            });
    if (!taken) {
      preparing = false;
      if (ahead != null) {
        ahead.run(); // a started step must finish before the next can start
      }
    }
  }

  /// @return false when the workers are overloaded; the caller must do the work itself, or later
  private boolean onWorker(Runnable work) {
    try {
      world.loops().workers().execute(work);
      return true;
    } catch (RejectedExecutionException full) {
      return false;
    }
  }

  private void purge() {
    if (closed) {
      return;
    }
    long start = startIndex;
    onWorker(() -> purge.run(start, wantedIndex));
    loop.schedule(Purge.EVERY_NANOS, this::purge);
  }

  /// Ends the loop after what it was given is durable. The log is closed by [#close] once the loop has ended.
  public void stop() {
    loop.execute(() -> closed = true);
    loop.stop();
  }

  /// @return false when the loop has not ended in time; the WAL then stays open
  public boolean close(long timeoutNanos) throws IOException, InterruptedException {
    if (!loop.awaitStopped(timeoutNanos)) {
      return false;
    }
    wal.close();
    return true;
  }
}

package dev.kvorum.member.storage;

import dev.kvorum.bolt.Checksums;
import dev.kvorum.bolt.PageScrub;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Failpoint;
import dev.kvorum.env.Loop;
import dev.kvorum.env.World;
import dev.kvorum.member.apply.CommitProgress;
import dev.kvorum.member.apply.DiskFailure;
import dev.kvorum.member.apply.Halt;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.member.request.BackgroundPace;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.backend.BackendCommit;
import dev.kvorum.state.backend.BackendSnapshot;
import dev.kvorum.state.backend.Defragmentation;
import dev.kvorum.state.backend.ReceivedDigests;
import dev.kvorum.state.backend.WriteBatch;
import dev.kvorum.state.keys.Compaction;
import dev.kvorum.state.keys.TooManyKeysException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// Owns bolt's write transaction. It writes batches asynchronously, deletes compacted revisions, defragments the file,
/// and opens snapshots for other threads. Long work runs in bounded steps, so that batches are written in between.
public final class BackendLoop {
  private static final long DEFRAGMENT_BYTES_PER_STEP = 1L << 20;

  private static final long COMPACTION_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final World world;
  private final MemberConfig config;
  private final Meters meters;
  private final BackgroundPace pace;
  private final Loop loop;
  private final CommitTimes commitTimes;
  private final CommitProgress progress = new CommitProgress();
  private Backend backend;
  private @Nullable Defragmenting defragmenting;
  private Checksums.@Nullable Listener checksumListener;
  private boolean stopped;

  public BackendLoop(World world, MemberConfig config, Backend backend, Meters meters, BackgroundPace pace, Halt halt) {
    this.pace = pace;
    this.world = world;
    this.config = config;
    this.backend = backend;
    this.meters = meters;
    this.commitTimes = new CommitTimes(world.clock(), meters);
    this.loop =
        world.loops().loop("backend", Integer.MAX_VALUE, () -> {}, failure -> halt.because("backend loop", failure));
  }

  private record Defragmenting(Defragmentation work, DefragmentationEnd end) {}

  /// Receives the result of a defragmentation, on this loop.
  interface DefragmentationEnd {
    /// @param commit to be installed
    void done(BackendCommit commit);

    /// A snapshot from the leader has replaced the database.
    void overtaken();

    /// The old file is still in place.
    void failed(IOException failure);
  }

  /// An operation that can fail with a disk error.
  @FunctionalInterface
  interface DiskWork {
    void run() throws IOException;
  }

  /// Runs `work` on this loop, after all earlier tasks.
  ///
  /// @param doing describes the work in the error message
  void onDisk(String doing, DiskWork work) {
    loop.execute(
        () -> {
          try {
            work.run();
          } catch (IOException e) {
            throw new DiskFailure(doing, e);
          }
        });
  }

  /// Writes and commits `batch`, then calls `committed` on this loop.
  ///
  /// @param owner the backend of `batch`. If a snapshot has replaced it, the snapshot already contains the changes.
  public void write(Backend owner, WriteBatch batch, Consumer<BackendCommit> committed) {
    progress.begin();
    onDisk(
        "commit to the backend",
        () -> {
          if (owner != backend) {
            progress.end();
            return;
          }
          long begun = world.clock().nanos();
          BackendCommit commit = backend.write(batch, commitTimes);
          meters.backendCommitted(world.clock().nanos() - begun);
          progress.end();
          committed.accept(commit);
        });
  }

  public CommitProgress progress() {
    return progress;
  }

  /// Deletes the next batch of compacted revisions, then calls `stepped` on this loop, with the pause that should
  /// follow. Does nothing if another backend has replaced `owner`.
  void compact(Backend owner, Compaction compaction, ObjLongConsumer<BackendCommit> stepped) {
    onDisk(
        "compact the backend",
        () -> {
          if (stopped || owner != backend) {
            return;
          }
          BackgroundPace.Step step = pace.beginStep();
          BackendCommit commit = compaction.backendStep(config.compaction().batchRevisions());
          if (commit == null) {
            loop.schedule(COMPACTION_RETRY_NANOS, () -> compact(owner, compaction, stepped));
          } else {
            stepped.accept(commit, step.pauseNanos());
          }
        });
  }

  /// Copies the file of `owner` into a new file without free pages, and switches to it.
  void defragment(Backend owner, DefragmentationEnd end) {
    loop.execute(
        () -> {
          if (stopped) {
            return; // the file's name may belong to a snapshot that only a restart can load
          }
          if (owner != backend) {
            end.overtaken();
            return;
          }
          try {
            defragmenting = new Defragmenting(backend.beginDefragmentation(), end);
            step(defragmenting);
          } catch (IOException e) {
            end.failed(e);
          }
        });
  }

  private void step(Defragmenting one) {
    if (defragmenting != one) {
      return; // cancelled
    }
    try {
      BackgroundPace.Step step = pace.beginStep();
      BackendCommit commit = one.work().step(config.batches().defragmentKeys(), DEFRAGMENT_BYTES_PER_STEP);
      if (commit == null) {
        loop.schedule(step.pauseNanos(), () -> step(one));
      } else {
        defragmenting = null;
        one.end().done(commit);
      }
    } catch (IOException e) {
      if (one.work().hasSwapped()) {
        throw new DiskFailure("defragment", e);
      }
      defragmenting = null;
      one.end().failed(e);
    }
  }

  /// @return the cancelled defragmentation; null when none is running
  private @Nullable Defragmenting giveUpDefragmentation() {
    Defragmenting one = defragmenting;
    if (one != null) {
      defragmenting = null;
      try {
        one.work().close();
      } catch (IOException e) {
        throw new DiskFailure("give up a defragmentation", e);
      }
    }
    return one;
  }

  /// Replaces the database with a snapshot from the leader. The old database must not be written any more.
  ///
  /// @param received the snapshot's file, which is renamed to `db`
  /// @param loaded receives the new state, on this loop
  /// @param tooLarge runs instead if the new state does not fit into the heap beside the old one
  void replace(StateMachine machine, Path received, Consumer<StateMachine> loaded, Runnable tooLarge) {
    long heapBytesMax = config.backend().heapBytesMax() - machine.keyBytes();
    onDisk(
        "take over the leader's database",
        () -> {
          world.failpoints().reachDisk(Failpoint.APPLY_BEFORE_OPEN_SNAPSHOT);
          Defragmenting overtaken = giveUpDefragmentation();
          world.disk().rename(received, config.dbFile());
          StateMachine fresh;
          try {
            fresh = openReceived(machine, heapBytesMax);
          } catch (TooManyKeysException e) {
            stopped = true; // the old database must not stamp the index file
            BackendLog.receivedTooLarge(e);
            tooLarge.run();
            return;
          }
          world.failpoints().reachDisk(Failpoint.APPLY_AFTER_OPEN_SNAPSHOT);
          backend = fresh.backend();
          connectChecksums();
          new ReceivedDigests(world.disk(), config.dbFile()).forgetBefore(backend);
          loaded.accept(fresh);
          if (overtaken != null) {
            overtaken.end().overtaken();
          }
        });
  }

  /// The file can have changed since its receipt.
  private StateMachine openReceived(StateMachine machine, long heapBytesMax) throws IOException {
    try {
      return machine.openReceived(world.disk(), config.dbFile(), heapBytesMax);
    } catch (CorruptionException e) {
      if (checksumListener != null) {
        checksumListener.damaged(e);
      }
      throw e;
    }
  }

  /// Connects `listener` to the checksums of this database and of each later one. Call it before the loops have work.
  public void listen(Checksums.Listener listener) {
    checksumListener = listener;
    connectChecksums();
  }

  private void connectChecksums() {
    Checksums checksums = backend.checksums();
    if (checksums != null && checksumListener != null) {
      checksums.listen(checksumListener);
      onDisk("save the checksums", this::saveRebuiltChecksums);
    }
  }

  private void saveRebuiltChecksums() throws IOException {
    Checksums checksums = backend.checksums();
    if (checksums != null) {
      checksums.saveIfRebuilt();
    }
  }

  /// See [PageScrub#step]. On this loop.
  public long scrub(PageScrub pass, int bytesMax) throws IOException {
    return backend.scrub(pass, bytesMax);
  }

  /// Opens a snapshot of the file that includes all earlier calls of [#write].
  public void openSnapshot(Consumer<BackendSnapshot> opened) {
    loop.execute(() -> opened.accept(backend.openSnapshot()));
  }

  /// Whether `owner` is the backend in use and the member is not stopping. On this loop.
  boolean isWriting(Backend owner) {
    return !stopped && backend == owner;
  }

  /// Runs `task` on this loop, after all earlier tasks.
  void execute(Runnable task) {
    loop.execute(task);
  }

  void schedule(long delayNanos, Runnable task) {
    loop.schedule(delayNanos, task);
  }

  BackgroundPace pace() {
    return pace;
  }

  /// For other work that waits for the disk.
  public Loop loop() {
    return loop;
  }

  /// The callbacks of a running defragmentation are not called.
  public void stop() {
    loop.execute(
        () -> {
          stopped = true;
          giveUpDefragmentation();
        });
    loop.stop();
  }

  public boolean awaitStopped(long timeoutNanos) throws InterruptedException {
    return loop.awaitStopped(timeoutNanos);
  }
}

package dev.kvorum.member.storage;

import dev.kvorum.env.Failpoint;
import dev.kvorum.env.Failpoints;
import dev.kvorum.env.World;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.apply.Memberships;
import dev.kvorum.member.apply.StateMemory;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.LogLoop;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryPlan.Part;
import dev.kvorum.member.request.WaitQueue;
import dev.kvorum.raft.ConfState;
import dev.kvorum.state.StateMachine;
import dev.kvorum.wal.SnapStore;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Schedules the storage jobs that follow from applied entries: backend commits, compactions, defragmentations, Raft
/// snapshots, and pruning of the log in memory.
///
/// Owned by the apply loop. The disk work runs on [BackendLoop] and [LogLoop].
public final class StorageJobs {
  /// The limit for applied entries in Raft's log in memory. The memory plan may lower it.
  private static final long LOG_BYTES_MAX = 64L << 20;

  private final Failpoints failpoints;
  private final StateMachine machine;
  private final ApplyLoop applyLoop;
  private final BackendLoop backendLoop;
  private final SnapStore snapStore;
  private final RaftLog raftLog;
  private final StateMemory memory;
  private final BackendCommits commits;
  private final CompactionJob compaction;
  private final DefragmentationJob defragmentation;
  private final SnapshotJob snapshots;
  private final IndexFileJob indexFile;
  private final LogRetention logRoom;
  /// The state from a leader's snapshot, on its way from the backend loop.
  private volatile @Nullable StateMachine arriving;

  /// Raft's log in memory.
  @FunctionalInterface
  public interface RaftLog {
    /// Drops the entries up to `index` from memory.
    ///
    /// @param applied the applied index, at which `confState` is in force
    void prune(long index, long applied, ConfState confState);
  }

  /// @param snapshotIndex of the last snapshot in the WAL
  public StorageJobs(
      World world,
      MemberConfig config,
      StateMachine machine,
      ApplyLoop applyLoop,
      BackendLoop backendLoop,
      LogLoop logLoop,
      SnapStore snapStore,
      RaftLog raftLog,
      MemoryBudget budget,
      Fairness fairness,
      Meters meters,
      long memberId,
      long snapshotIndex) {
    this.failpoints = world.failpoints();
    this.machine = machine;
    this.applyLoop = applyLoop;
    this.backendLoop = backendLoop;
    this.snapStore = snapStore;
    this.raftLog = raftLog;
    this.memory = new StateMemory(machine, budget);
    this.commits = new BackendCommits(config.backend(), machine, applyLoop, backendLoop, this::committed);
    this.indexFile = new IndexFileJob(world, config, machine, applyLoop.loop(), backendLoop, commits);
    this.compaction =
        new CompactionJob(
            world.clock(), config, machine, applyLoop, backendLoop, commits, memory, meters, indexFile::proceed,
            fairness);
    this.defragmentation =
        new DefragmentationJob(
            world.clock(), config.dbFile(), machine, applyLoop, backendLoop, commits, compaction::proceed, meters,
            new WaitQueue<>(fairness, applyLoop.loop()));
    this.snapshots =
        new SnapshotJob(
            world.clock(), meters, config.log(), machine, applyLoop, backendLoop, logLoop, commits, snapStore, budget,
            memberId, snapshotIndex);
    this.logRoom =
        new LogRetention(
            config.log().catchupEntries(),
            // etcd prunes with each snapshot, and does not skip one because the one before is still being saved
            Math.min(config.batches().prunedEntries() - 1, config.log().snapshotEntries()) + 1,
            () -> Math.min(LOG_BYTES_MAX, budget.share(Part.APPLIED_LOG)),
            snapshotIndex);
  }

  public void start() {
    applyLoop.loop().execute(indexFile::proceed);
    applyLoop.loop().execute(compaction::resume);
  }

  public StateMemory memory() {
    return memory;
  }

  public BackendCommits commits() {
    return commits;
  }

  public CompactionJob compaction() {
    return compaction;
  }

  public DefragmentationJob defragmentation() {
    return defragmentation;
  }

  public SnapshotJob snapshots() {
    return snapshots;
  }

  /// After each turn of applying.
  ///
  /// @param bytes of the entries that it applied
  public void turnEnded(long index, long bytes) {
    commits.turnEnded();
    measureMemory();
    boolean snapshotBegun = snapshots.turnEnded(index, bytes);
    logRoom.applied(index, bytes);
    if (snapshotBegun || logRoom.isDue(index)) {
      pruneLog(index);
    }
  }

  private void measureMemory() {
    memory.look();
    if (memory.isCommitDue()) {
      commits.commitEarly();
    }
  }

  /// Runs `then` on the apply loop, once the values applied so far no longer cause new writes to wait. After a crash,
  /// the replayed log can fill the memory for values that wait for bolt.
  public void afterBacklog(Runnable then) {
    memory.look();
    if (memory.isCommitDue()) {
      commits.flush(() -> applyLoop.loop().execute(then));
    } else {
      then.run();
    }
  }

  private void pruneLog(long applied) {
    long to = logRoom.prune(applied);
    if (to > 0) {
      // a restart reads the log from the WAL, where it goes back to the disk snapshot
      raftLog.prune(to, applied, Memberships.confState(machine.membership().view()));
    }
  }

  private void committed() {
    measureMemory();
    indexFile.proceed();
    compaction.proceed();
  }

  /// A compaction was accepted: its record goes to disk at once, then the work begins.
  public void compactionScheduled() {
    backendLoop.execute(() -> failpoints.reach(Failpoint.COMPACT_BEFORE_COMMIT_SCHEDULED));
    commits.commit();
    backendLoop.execute(() -> failpoints.reach(Failpoint.COMPACT_AFTER_COMMIT_SCHEDULED));
    compaction.proceed();
  }

  /// Replaces the database with the one from a leader's snapshot.
  ///
  /// @param loaded receives the new state, on the backend loop
  /// @param tooLarge runs instead if only a restart can load the new state
  public void replace(long index, Consumer<StateMachine> loaded, Runnable tooLarge) {
    backendLoop.replace(
        machine,
        snapStore.databaseFile(index),
        fresh -> {
          BackendLog.receivedOpened();
          arriving = fresh;
          loaded.accept(fresh);
        },
        tooLarge);
  }

  /// The new state is in place. Ends the jobs of the old state. On the apply loop.
  public void replaced(long index) {
    arriving = null;
    compaction.replaced();
    indexFile.replaced();
    snapshots.replaced(index);
    logRoom.reset(index);
    memory.replaced();
    backendLoop.onDisk("remove older databases of the leader", () -> snapStore.releaseDatabasesBefore(index));
    compaction.proceed();
  }

  /// Lets the next start use the index file without verifying it. Call it at a clean stop, once the apply loop has
  /// ended and the backend loop has been given the last batch.
  public void stampIndexFile() {
    indexFile.stamp();
  }

  /// Refuses waiting requests, and releases commits and snapshots that came too late to be installed. Call it after
  /// both loops have stopped.
  public void end() throws IOException {
    defragmentation.end();
    compaction.end();
    commits.end();
    indexFile.abandon();
    StateMachine late = arriving;
    if (late != null) {
      late.close();
    }
  }
}

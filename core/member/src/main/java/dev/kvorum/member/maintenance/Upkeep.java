package dev.kvorum.member.maintenance;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Failpoint;
import dev.kvorum.env.Failpoints;
import dev.kvorum.env.World;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.apply.Memberships;
import dev.kvorum.member.apply.StateMemory;
import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.member.call.MemoryPlan.Part;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.LogLoop;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.raft.ConfState;
import dev.kvorum.state.StateMachine;
import dev.kvorum.wal.SnapStore;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps disk and memory behind the state in order, by jobs that follow from what is applied: commits of the backend,
/// compactions, defragmentations, raft snapshots, and letting go of the log in memory.
///
/// Owned by the apply loop; the work itself is done on [BackendLoop] and [LogLoop], and comes back here.
public final class Upkeep {
  private static final Logger LOG = LoggerFactory.getLogger(Upkeep.class);

  /// What raft's log may keep in memory of entries that are applied; less where memory is scarce.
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
  private final LogRoom logRoom;
  private boolean wasLogHeld;
  /// What a leader's database holds, on its way from the backend loop.
  private volatile @Nullable StateMachine arriving;

  /// What upkeep asks of raft's log in memory.
  public interface RaftLog {
    /// Entries up to `index` are not needed any more by who is not too far behind.
    ///
    /// @param applied as far as the state has come, with `confState` in force there
    void prune(long index, long applied, ConfState confState);

    /// Whether somebody is being brought up to date and will need what comes after.
    boolean isHeld();
  }

  /// @param snapshotIndex where the log's last mark is
  public Upkeep(
      World world,
      MemberConfig config,
      StateMachine machine,
      ApplyLoop applyLoop,
      BackendLoop backendLoop,
      LogLoop logLoop,
      SnapStore snapStore,
      RaftLog raftLog,
      MemoryBudget budget,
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
    this.indexFile = new IndexFileJob(world, config, machine, applyLoop.loop(), backendLoop);
    this.compaction =
        new CompactionJob(
            world.clock(), config, machine, applyLoop, backendLoop, commits, memory, meters, indexFile::proceed);
    this.defragmentation =
        new DefragmentationJob(
            world.clock(), config.dbFile(), machine, applyLoop, backendLoop, commits, compaction::proceed, meters);
    this.snapshots =
        new SnapshotJob(
            world.clock(), meters, config.log(), machine, applyLoop, backendLoop, logLoop, commits, snapStore, budget,
            memberId, snapshotIndex);
    this.logRoom =
        new LogRoom(
            config.log().catchupEntries(),
            // etcd prunes with each snapshot, and does not skip one because the one before is still being saved
            Math.min(config.batches().prunedEntries() - 1, config.log().snapshotEntries()) + 1,
            () -> Math.min(LOG_BYTES_MAX, budget.share(Part.APPLIED_LOG)),
            () -> budget.share(Part.APPLIED_LOG), // a db of many gigabytes takes minutes to send
            snapshotIndex);
  }

  public void start() {
    applyLoop.loop().execute(indexFile::proceed);
    applyLoop.loop().execute(compaction::resume);
    applyLoop.loop().execute(commits::start);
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
    boolean isHeld = raftLog.isHeld();
    if (isHeld && !wasLogHeld) { // once: this comes every few entries
      LOG.info("skip compaction since there is an inflight snapshot");
    }
    wasLogHeld = isHeld;
    long to = logRoom.prune(applied, isHeld);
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

  /// Puts the database that came with a snapshot from the leader in the place of the one in use.
  ///
  /// @param loaded hears what it holds, on the backend loop
  public void replace(long index, Consumer<StateMachine> loaded) {
    backendLoop.replace(
        machine,
        snapStore.databaseFile(index),
        fresh -> {
          BackendLog.receivedOpened();
          arriving = fresh;
          loaded.accept(fresh);
        });
  }

  /// It is in place: what was under way for the state before it is over. On the apply loop.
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

  /// Refuses who waits, and lets go of what was committed, or came from the leader, too late to be installed. Once both
  /// loops have ended.
  public void end() throws IOException {
    EtcdException stopped = EtcdException.of(EtcdError.STOPPED);
    defragmentation.end(stopped);
    compaction.end(stopped);
    commits.end();
    indexFile.abandon();
    StateMachine late = arriving;
    if (late != null) {
      late.close();
    }
  }
}

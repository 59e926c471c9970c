package dev.kvorum.member.storage;

import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Clock;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.apply.StateMemory;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.WaitQueue;
import dev.kvorum.member.request.WaitingTask;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.keys.Compaction;
import dev.kvorum.state.keys.KvHash;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Carries out accepted compactions, one after another, in steps between which others are served. Owned by the apply
/// loop.
public final class CompactionJob {
  private final Clock clock;
  private final MemberConfig config;
  private final StateMachine machine;
  private final ApplyLoop applyLoop;
  private final BackendLoop backendLoop;
  private final BackendCommits commits;
  private final StateMemory memory;
  private final Meters meters;
  private final Runnable finished;
  private final WaitQueue<WaitingTask> waiters;
  private final WaitQueue<WaitingTask> hashWaiters;
  private Runnable listener = () -> {};
  private Phase phase = Phase.IDLE;
  private long begunNanos;

  private enum Phase {
    IDLE,
    /// On the apply loop, a few leaves between two turns.
    COMPACTING_INDEX,
    /// A large deletion holds the old leaves until it is committed, and there is no memory for their compacted copies.
    AWAITING_DELETION,
    /// A crash must find the compaction scheduled before its first deletion.
    AWAITING_RECORD,
    /// On the backend loop, with pauses.
    DELETING_REVISIONS
  }

  /// @param finished runs after each compaction, before the next one begins
  CompactionJob(
      Clock clock,
      MemberConfig config,
      StateMachine machine,
      ApplyLoop applyLoop,
      BackendLoop backendLoop,
      BackendCommits commits,
      StateMemory memory,
      Meters meters,
      Runnable finished,
      Fairness fairness) {
    this.waiters = new WaitQueue<>(fairness, applyLoop.loop());
    this.hashWaiters = new WaitQueue<>(fairness, applyLoop.loop());
    this.finished = finished;
    this.clock = clock;
    this.config = config;
    this.machine = machine;
    this.applyLoop = applyLoop;
    this.backendLoop = backendLoop;
    this.commits = commits;
    this.memory = memory;
    this.meters = meters;
  }

  /// Runs `afterEach` on the apply loop when a compaction has ended, before its requests are answered. Call it before
  /// the loops start.
  public void listen(Runnable afterEach) {
    listener = afterEach;
  }

  /// Resumes a compaction that the last stop interrupted.
  void resume() {
    Compaction interrupted = machine.keys().compaction();
    if (interrupted != null) {
      BackendLog.resuming(interrupted);
      proceed();
    }
  }

  /// Runs `task` when no compaction is under way.
  public void whenIdle(WaitingTask task) {
    waiters.add(task);
    proceed();
  }

  /// Runs `task` as soon as no compaction at `revision` is under way, or `refused`. Any thread.
  public void afterCompactionAt(long revision, Runnable task, Consumer<EtcdException> refused) {
    if (machine.keys().isCompacting(revision)) {
      applyLoop.loop().execute(() -> awaitCompactionAt(revision, task, refused));
    } else {
      task.run();
    }
  }

  private void awaitCompactionAt(long revision, Runnable task, Consumer<EtcdException> refused) {
    if (machine.keys().isCompacting(revision)) {
      Runnable again = () -> awaitCompactionAt(revision, task, refused);
      hashWaiters.add(new WaitingTask(Caller.member(applyLoop.loop()), again, refused));
    } else {
      task.run();
    }
  }

  /// Starts an accepted compaction, or the next phase of the current one.
  void proceed() {
    Compaction compaction = machine.keys().compaction();
    if (compaction == null) {
      phase = Phase.IDLE;
      memory.look();
      waiters.drain(WaitingTask::run);
      return;
    }
    if (phase == Phase.IDLE) {
      phase = Phase.COMPACTING_INDEX;
      begunNanos = clock.nanos();
      BackendLog.compacting(compaction);
      compactIndex();
    } else if (phase == Phase.AWAITING_DELETION) {
      phase = Phase.COMPACTING_INDEX;
      compactIndex();
    }
    if (phase == Phase.AWAITING_RECORD && compaction.isReady()) {
      phase = Phase.DELETING_REVISIONS;
      deleteSome(compaction);
    }
  }

  private void compactIndex() {
    if (phase != Phase.COMPACTING_INDEX || machine.keys().compaction() == null) {
      return; // a snapshot has replaced the state
    }
    if (machine.backend().hasPendingDeletedKeys() && !memory.hasRoomForSecondIndex()) {
      phase = Phase.AWAITING_DELETION;
      return;
    }
    if (!machine.keys().compactIndexStep(config.batches().indexLeaves())) {
      applyLoop.loop().execute(this::compactIndex);
      return;
    }
    meters.indexCompacted(clock.nanos() - begunNanos);
    phase = Phase.AWAITING_RECORD;
    proceed();
  }

  private void deleteSome(Compaction compaction) {
    long begun = clock.nanos();
    Backend backend = machine.backend();
    backendLoop.compact(
        backend,
        compaction,
        (commit, pauseNanos) ->
            commits.comeBack(
                backend,
                commit,
                () -> {
                  machine.keys().compacted(compaction, commit);
                  meters.compactionStepped(clock.nanos() - begun);
                  if (compaction.isFinished()) {
                    phase = Phase.IDLE;
                    tellFinished(compaction, clock.nanos() - begunNanos);
                    finished.run();
                    listener.run();
                    hashWaiters.drain(WaitingTask::run);
                    proceed();
                  } else {
                    long nanos = Math.max(pauseNanos, config.compaction().pauseNanos());
                    applyLoop.loop().schedule(nanos, () -> deleteMore(compaction));
                  }
                }));
  }

  private void deleteMore(Compaction compaction) {
    if (machine.keys().compaction() == compaction) {
      deleteSome(compaction);
    }
  }

  private void tellFinished(Compaction compaction, long tookNanos) {
    long unixSeconds = TimeUnit.MILLISECONDS.toSeconds(clock.wallMillis());
    meters.compacted(compaction.deleted(), tookNanos, unixSeconds);
    KvHash hash = machine.keys().knownHash(compaction.revision());
    BackendLog.compacted(compaction, hash, machine.backend().size(), tookNanos);
  }

  /// A snapshot has replaced the state that was being compacted.
  void replaced() {
    phase = Phase.IDLE;
    hashWaiters.drain(WaitingTask::run);
  }

  void end() {
    waiters.close();
    hashWaiters.close();
  }
}

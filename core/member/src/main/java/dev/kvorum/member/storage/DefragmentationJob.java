package dev.kvorum.member.storage;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Clock;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.member.request.WaitQueue;
import dev.kvorum.member.request.WaitingTask;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.backend.BackendCommit;
import dev.kvorum.state.backend.BackendSize;
import java.io.IOException;
import java.nio.file.Path;

/// Defragments the db file online. Requests that arrive during a run share its result. Owned by the apply loop.
public final class DefragmentationJob {
  private final Clock clock;
  private final Path file;
  private final StateMachine machine;
  private final ApplyLoop applyLoop;
  private final BackendLoop backendLoop;
  private final BackendCommits commits;
  private final Runnable finished;
  private final Meters meters;
  private final WaitQueue<WaitingTask> waiters;
  private volatile boolean isRunning;

  /// @param finished runs after each
  DefragmentationJob(
      Clock clock,
      Path file,
      StateMachine machine,
      ApplyLoop applyLoop,
      BackendLoop backendLoop,
      BackendCommits commits,
      Runnable finished,
      Meters meters,
      WaitQueue<WaitingTask> waiters) {
    this.waiters = waiters;
    this.clock = clock;
    this.file = file;
    this.machine = machine;
    this.applyLoop = applyLoop;
    this.backendLoop = backendLoop;
    this.commits = commits;
    this.finished = finished;
    this.meters = meters;
  }

  /// Begins a defragmentation, unless one is running. On the apply loop.
  public void run(WaitingTask done) {
    waiters.add(done);
    if (!isRunning) {
      isRunning = true;
      meters.defragmentationBegun();
      begin();
    }
  }

  public boolean isRunning() {
    return isRunning;
  }

  /// Starts again if a snapshot from the leader replaces the database meanwhile.
  private void begin() {
    commits.commit();
    long begun = clock.nanos();
    Backend backend = machine.backend();
    BackendSize before = backend.size();
    BackendLog.defragmenting(file, before);
    backendLoop.defragment(
        backend,
        new BackendLoop.DefragmentationEnd() {
          @Override
          public void done(BackendCommit commit) {
            commits.comeBack(
                backend, commit, () -> install(commit, before, begun), DefragmentationJob.this::begin);
          }

          @Override
          public void overtaken() {
            applyLoop.loop().execute(DefragmentationJob.this::begin);
          }

          @Override
          public void failed(IOException failure) {
            EtcdException why = EtcdException.of(GrpcCode.UNKNOWN, String.valueOf(failure.getMessage()));
            applyLoop.loop().execute(() -> giveUp(why, begun));
          }
        });
  }

  private void giveUp(EtcdException why, long begunNanos) {
    meters.defragmentationEnded(clock.nanos() - begunNanos);
    isRunning = false;
    waiters.drain(waiter -> waiter.refuse(why));
  }

  private void install(BackendCommit commit, BackendSize before, long begunNanos) {
    machine.keys().committed(commit);
    long tookNanos = clock.nanos() - begunNanos;
    meters.defragmentationEnded(tookNanos);
    BackendLog.defragmented(file, before, commit.size(), tookNanos);
    isRunning = false;
    waiters.drain(WaitingTask::run);
    finished.run();
  }

  void end() {
    waiters.close();
  }
}

package dev.kvorum.member.storage;

import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.config.BackendOptions;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.backend.BackendCommit;
import dev.kvorum.state.backend.BackendSnapshot;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/// Passes batches of changes to [BackendLoop] when they are due, and installs the resulting commits. Owned by the apply
/// loop.
public final class BackendCommits {
  private final BackendOptions options;
  private final StateMachine machine;
  private final ApplyLoop applyLoop;
  private final BackendLoop backendLoop;
  private final Runnable installed;
  /// Commits that are not installed yet. Each keeps the db open, so a stopping member must close them.
  private final Queue<BackendCommit> returning = new ConcurrentLinkedQueue<>();
  private boolean isTimerRunning;

  /// @param installed runs after each commit of a batch
  BackendCommits(
      BackendOptions options, StateMachine machine, ApplyLoop applyLoop, BackendLoop backendLoop, Runnable installed) {
    this.options = options;
    this.machine = machine;
    this.applyLoop = applyLoop;
    this.backendLoop = backendLoop;
    this.installed = installed;
  }

  /// Starts the timer of the periodic commits if there are changes. It runs until it finds none.
  public void watchBatch() {
    if (!isTimerRunning && !machine.backend().batch().isEmpty()) {
      isTimerRunning = true;
      applyLoop.loop().schedule(options.commitNanos(), this::commitOnTime);
    }
  }

  private void commitOnTime() {
    isTimerRunning = false;
    watchBatch(); // now, because a borrower of the loop would have to wake its thread for that
    if (!machine.backend().batch().isEmpty()) {
      commitEarly();
    }
  }

  void turnEnded() {
    if (machine.backend().batch().opCount() >= options.commitOperations()
        && machine.backend().underwayCount() == 0) {
      commit();
    }
  }

  /// Commits now, unless a commit is under way.
  void commitEarly() {
    if (machine.backend().underwayCount() == 0) {
      commit();
    }
  }

  /// Hands the batch to the backend now.
  void commit() {
    Backend backend = machine.backend();
    backendLoop.write(backend, backend.take(), commit -> comeBack(backend, commit, () -> install(commit)));
  }

  /// Hands out, on the backend loop, the file with exactly the entries that are applied now.
  public void openSnapshot(Consumer<BackendSnapshot> opened) {
    commit();
    backendLoop.openSnapshot(opened);
  }

  private void install(BackendCommit commit) {
    machine.keys().committed(commit);
    installed.run();
  }

  /// Passes a commit from the backend loop to the apply loop and installs it, unless a snapshot has replaced the
  /// backend.
  void comeBack(Backend backend, BackendCommit commit, Runnable install) {
    comeBack(backend, commit, install, () -> {});
  }

  /// @param overtaken runs instead of `install` if a snapshot has replaced the backend
  void comeBack(Backend backend, BackendCommit commit, Runnable install, Runnable overtaken) {
    returning.add(commit);
    applyLoop
        .loop()
        .execute(
            () -> {
              returning.remove(commit);
              if (machine.backend() == backend) {
                install.run();
              } else {
                commit.discard();
                overtaken.run();
              }
            });
  }

  /// Runs `then` on the backend loop once everything applied so far is in the file. Any thread.
  public void flush(Runnable then) {
    applyLoop
        .loop()
        .execute(
            () -> {
              commit();
              backendLoop.execute(then);
            });
  }

  /// Closes the commits that were never installed. Call it after both loops have ended.
  void end() {
    for (BackendCommit commit = returning.poll(); commit != null; commit = returning.poll()) {
      commit.discard();
    }
  }
}

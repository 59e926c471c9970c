package dev.kvorum.embed.member;

import dev.kvorum.embed.scheduling.ClusterScheduler;
import dev.kvorum.embed.scheduling.OwnedThreads;
import dev.kvorum.env.Cancellable;
import dev.kvorum.env.Loop;
import dev.kvorum.env.Loops;
import dev.kvorum.env.Processors;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// The loops of one run of a member, which can be paused or killed together. Thread-safe.
///
/// These loops are never borrowed: a member's work stays on threads that have its name.
final class MemberLoops implements Loops {
  private static final int WORKER_BACKLOG_MAX = 65_536;

  private final ClusterScheduler scheduler;
  private final OwnedThreads threads;
  private final int parallelism = Processors.usable();
  private final Executor workers;
  private final List<PausableLoop> loops = new CopyOnWriteArrayList<>();
  private volatile boolean isPaused;
  private volatile boolean isKilled;

  MemberLoops(ClusterScheduler scheduler, OwnedThreads threads) {
    this.scheduler = scheduler;
    this.threads = threads;
    this.workers = scheduler.pool(threads, "worker", Loops.workerThreads(parallelism), WORKER_BACKLOG_MAX);
  }

  @Override
  public Loop loop(String name, int inboxMax, Runnable afterBatch, Consumer<Throwable> onFailure) {
    PausableLoop loop = new PausableLoop(name, inboxMax, afterBatch, onFailure);
    loops.add(loop);
    return loop;
  }

  @Override
  public Executor workers() {
    return task -> workers.execute(() -> runUnlessKilled(task));
  }

  @Override
  public int parallelism() {
    return parallelism;
  }

  private void runUnlessKilled(Runnable task) {
    if (!isKilled) {
      task.run();
    }
  }

  boolean isPaused() {
    return isPaused;
  }

  void setPaused(boolean paused) {
    isPaused = paused;
    loops.forEach(loop -> loop.execute(() -> {})); // runs the held tasks
  }

  /// No task starts any more.
  void kill() {
    isKilled = true;
  }

  /// A command. Ends the loops that the member has not ended itself.
  void stop() {
    kill();
    loops.forEach(Loop::stop);
  }

  private final class PausableLoop implements Loop {
    private final Loop loop;
    /// The tasks whose turn came during a pause. Owned by the loop.
    private final Queue<Runnable> held = new ArrayDeque<>();

    PausableLoop(String name, int inboxMax, Runnable afterBatch, Consumer<Throwable> onFailure) {
      Runnable unlessPaused =
          () -> {
            if (!isPaused) {
              runUnlessKilled(afterBatch);
            }
          };
      Consumer<Throwable> unlessKilled = failure -> runUnlessKilled(() -> onFailure.accept(failure));
      this.loop = scheduler.loop(threads, name, inboxMax, unlessPaused, unlessKilled);
    }

    private Runnable pausable(Runnable task) {
      return () -> {
        held.add(task);
        while (!isPaused && !held.isEmpty()) {
          runUnlessKilled(held.remove());
        }
      };
    }

    @Override
    public boolean offer(Runnable task) {
      return loop.offer(pausable(task));
    }

    @Override
    public void execute(Runnable task) {
      loop.execute(pausable(task));
    }

    @Override
    public void executeLazily(Runnable task) {
      loop.executeLazily(pausable(task));
    }

    @Override
    public Cancellable schedule(long delayNanos, Runnable task) {
      Timer timer = new Timer(task);
      loop.schedule(delayNanos, pausable(timer));
      return timer;
    }

    @Override
    public boolean isCurrent() {
      return loop.isCurrent();
    }

    @Override
    public void stop() {
      loop.stop();
    }

    @Override
    public boolean awaitStopped(long timeoutNanos) throws InterruptedException {
      return loop.awaitStopped(timeoutNanos);
    }
  }

  /// Can be cancelled while it is held, too.
  private static final class Timer implements Runnable, Cancellable {
    private volatile Runnable task;

    Timer(Runnable task) {
      this.task = task;
    }

    @Override
    public void run() {
      task.run();
    }

    @Override
    public void cancel() {
      task = () -> {};
    }
  }
}

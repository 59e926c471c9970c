package dev.kvorum.embed.scheduling;

import dev.kvorum.env.Cancellable;
import dev.kvorum.env.Loop;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// A clock that moves only in [#runUntil], and one thread for the loops of all members.
///
/// Work takes no time on this clock. A command starts, and the clock moves, only when the cluster has *settled*: no
/// loop and no client task has work left. With a fixed seed, the same calls therefore have the same results.
public final class ManualScheduler implements ClusterScheduler {
  /// In real time: how long a request may wait for a clock that stands still, and how long the clock waits for a
  /// listener of the application that blocks.
  private static final long BLOCKED_SECONDS_MAX = 5;

  private static final long BLOCKED_NANOS_MAX = TimeUnit.SECONDS.toNanos(BLOCKED_SECONDS_MAX);
  private static final long SEED = 1;

  private final Commands commands = new Commands();
  private final SplittableRandom random = new SplittableRandom(SEED);
  private final Thread thread;
  private final EventQueue events;
  private final ClientTasks tasks;
  private volatile boolean isIdle;

  public ManualScheduler(OwnedThreads threads) {
    thread = threads.factory("manual-clock").newThread(this::run);
    events = new EventQueue(thread);
    tasks = new ClientTasks(this::wake);
    thread.start();
  }

  private void wake() {
    LockSupport.unpark(thread);
  }

  private void run() {
    while (!commands.isFinished()) {
      Commands.Command<?> command = commands.poll();
      if (command != null) {
        settle(commands::isStopping);
        command.run();
      } else if (!events.runNext()) {
        park(NO_TIMEOUT);
      }
    }
    while (events.runTurn()) {
      // the last turns of the loops that have been stopped
    }
  }

  private void park(long nanos) {
    isIdle = true;
    LockSupport.parkNanos(this, nanos);
    isIdle = false;
    Thread.interrupted(); // would turn every later wait into a spin
  }

  private void settle(BooleanSupplier isCancelled) {
    long blockedNanos = 0;
    while (!isCancelled.getAsBoolean()) {
      if (events.runNext()) {
        blockedNanos = 0;
      } else if (!tasks.isAnyBusy()) {
        if (!events.hasPosts()) { // a task posts before it waits
          return;
        }
      } else if (blockedNanos >= BLOCKED_NANOS_MAX) {
        tasks.ignoreBusy();
      } else {
        long startNanos = System.nanoTime();
        park(BLOCKED_NANOS_MAX - blockedNanos);
        blockedNanos += System.nanoTime() - startNanos;
      }
    }
  }

  @Override
  public long nanos() {
    return events.nanos();
  }

  @Override
  public Loop loop(OwnedThreads owner, String name, int inboxMax, Runnable afterBatch, Consumer<Throwable> onFailure) {
    return new ManualLoop(events, owner, inboxMax, afterBatch, onFailure);
  }

  @Override
  public Executor pool(OwnedThreads owner, String name, int threadCount, int backlogMax) {
    return task -> events.post(() -> events.addTurn(() -> owner.run(() -> runPooled(task))));
  }

  /// A task that throws ends no other task, as in a pool of threads.
  private void runPooled(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
    }
  }

  @Override
  public RandomGenerator newRandom() {
    return random.split();
  }

  @Override
  public void delayTask(long nanos, CompletableFuture<?> end) {
    events.spend(nanos);
  }

  @Override
  public Executor tracking(Executor threads) {
    return task -> tasks.execute(threads, task);
  }

  @Override
  public <T> T await(CompletableFuture<T> result) throws InterruptedException, ExecutionException, TimeoutException {
    while (true) {
      long beforeNanos = nanos();
      try {
        return tasks.await(result, BLOCKED_NANOS_MAX);
      } catch (TimeoutException e) {
        if (nanos() == beforeNanos && isIdle && !events.hasPosts() && !result.isDone()) {
          throw new TimeoutException(
              "the request needs time to pass, for example for an election, but the manual clock has not moved for "
                  + BLOCKED_SECONDS_MAX + " s; advance the clock first, or while the request waits");
        }
      }
    }
  }

  @Override
  public void pause(long timeoutNanos, CompletableFuture<?> end) throws InterruptedException {
    CompletableFuture<Boolean> timeout = new CompletableFuture<>();
    Cancellable timer =
        timeoutNanos == NO_TIMEOUT ? () -> {} : events.schedule(timeoutNanos, () -> timeout.complete(true));
    try {
      tasks.await(CompletableFuture.anyOf(end, timeout), timeoutNanos);
    } catch (ExecutionException | TimeoutException over) {
      // both end the pause
    } finally {
      timer.cancel();
      timeout.complete(true); // removes the dependent from `end`
    }
  }

  @Override
  public <T> CompletableFuture<T> submit(Callable<T> command) {
    CompletableFuture<T> result = commands.add(command);
    wake();
    return result;
  }

  @Override
  public boolean waitUntil(BooleanSupplier condition, long timeoutNanos) throws InterruptedException {
    return runUntil(condition, 0);
  }

  @Override
  public boolean runUntil(BooleanSupplier condition, long timeoutNanos) throws InterruptedException {
    AtomicBoolean abandoned = new AtomicBoolean();
    BooleanSupplier isCancelled = () -> abandoned.get() || commands.isStopping();
    CompletableFuture<Boolean> result = submit(() -> moveClock(condition, events.after(timeoutNanos), isCancelled));
    try {
      pause(NO_TIMEOUT, result);
    } finally {
      abandoned.set(true);
    }
    return (!commands.isStopping() || !result.isCompletedExceptionally()) && result.join();
  }

  private boolean moveClock(BooleanSupplier condition, long limitNanos, BooleanSupplier isCancelled) {
    runWaitingCommands(isCancelled);
    while (!condition.getAsBoolean()) {
      if (isCancelled.getAsBoolean() || !events.runTimer(Math.max(limitNanos, nanos()))) {
        return false;
      }
      settle(isCancelled);
      runWaitingCommands(isCancelled);
    }
    return true;
  }

  /// The cleanup after a failure, and a restart by a listener, are due now and not after the clock has moved on. Such a
  /// command may move the clock, too.
  private void runWaitingCommands(BooleanSupplier isCancelled) {
    while (!isCancelled.getAsBoolean()) {
      Commands.Command<?> command = commands.poll();
      if (command == null) {
        return;
      }
      command.run();
      settle(isCancelled);
    }
  }

  @Override
  public CompletableFuture<Void> stop(Runnable last) {
    CompletableFuture<Void> result = commands.stop(last);
    wake();
    return result;
  }
}

package dev.kvorum.embed.scheduling;

import dev.kvorum.env.Loop;
import dev.kvorum.env.ThreadLoops;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// The system's clock, and a thread for each loop.
public final class RealScheduler implements ClusterScheduler {
  private static final long POLL_NANOS_MIN = TimeUnit.MICROSECONDS.toNanos(100);
  private static final long POLL_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(10);

  /// The pause between two checks of a condition is this fraction of the time that has been waited.
  private static final int POLL_DIVISOR = 16;

  private final Commands commands = new Commands();
  private final Thread thread;

  public RealScheduler(OwnedThreads threads) {
    thread = threads.factory("commands").newThread(this::runCommands);
    thread.start();
  }

  private void runCommands() {
    while (!commands.isFinished()) {
      Commands.Command<?> command;
      synchronized (this) {
        command = commands.poll();
        Thread.interrupted(); // meant for the command before
      }
      if (command == null) {
        LockSupport.park(this);
      } else {
        command.run();
      }
    }
  }

  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public Loop loop(OwnedThreads owner, String name, int inboxMax, Runnable afterBatch, Consumer<Throwable> onFailure) {
    return ThreadLoops.start(owner.factory(name), inboxMax, afterBatch, onFailure);
  }

  @Override
  public Executor pool(OwnedThreads owner, String name, int threadCount, int backlogMax) {
    return owner.pool(name, threadCount, backlogMax);
  }

  @Override
  public RandomGenerator newRandom() {
    return new SplittableRandom();
  }

  @Override
  public void delayTask(long nanos, CompletableFuture<?> end) throws InterruptedException {
    pause(nanos, end);
  }

  @Override
  public Executor tracking(Executor threads) {
    return threads;
  }

  @Override
  public <T> T await(CompletableFuture<T> result) throws InterruptedException, ExecutionException {
    return result.get();
  }

  @Override
  public void pause(long timeoutNanos, CompletableFuture<?> end) throws InterruptedException {
    try {
      end.get(timeoutNanos, TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException over) {
      // both end the pause
    }
  }

  @Override
  public <T> CompletableFuture<T> submit(Callable<T> command) {
    CompletableFuture<T> result = commands.add(command);
    LockSupport.unpark(thread);
    return result;
  }

  @Override
  public boolean waitUntil(BooleanSupplier condition, long timeoutNanos) throws InterruptedException {
    long startNanos = nanos();
    while (!condition.getAsBoolean()) {
      long waitedNanos = nanos() - startNanos;
      if (waitedNanos >= timeoutNanos || commands.isStopping()) {
        return false;
      }
      LockSupport.parkNanos(Math.clamp(waitedNanos / POLL_DIVISOR, POLL_NANOS_MIN, POLL_NANOS_MAX));
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
    return true;
  }

  @Override
  public boolean runUntil(BooleanSupplier condition, long timeoutNanos) throws InterruptedException {
    return waitUntil(condition, timeoutNanos);
  }

  /// Synchronized, so that the interrupt cannot reach `last`.
  @Override
  public synchronized CompletableFuture<Void> stop(Runnable last) {
    CompletableFuture<Void> result = commands.stop(last);
    thread.interrupt();
    LockSupport.unpark(thread);
    return result;
  }
}

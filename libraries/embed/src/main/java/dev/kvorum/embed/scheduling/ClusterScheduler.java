package dev.kvorum.embed.scheduling;

import dev.kvorum.env.Clock;
import dev.kvorum.env.Loop;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Decides when, and on which thread, the work of a cluster's members and clients runs. Thread-safe.
///
/// Starts, stops and faults are *commands*. Commands run one at a time on a thread of the scheduler, where no interrupt
/// of the application can close a file.
public interface ClusterScheduler extends Clock {
  /// A timeout that never passes.
  long NO_TIMEOUT = Long.MAX_VALUE;

  /// The system's time with a manual clock, too. It makes request IDs differ between the starts of a member.
  @Override
  default long wallMillis() {
    return System.currentTimeMillis();
  }

  // ---- For members ----

  /// See [dev.kvorum.env.Loops#loop].
  Loop loop(OwnedThreads owner, String name, int inboxMax, Runnable afterBatch, Consumer<Throwable> onFailure);

  /// See [OwnedThreads#pool].
  Executor pool(OwnedThreads owner, String name, int threadCount, int backlogMax);

  /// A generator for one start of a member. Only for commands.
  RandomGenerator newRandom();

  /// Makes the calling task take that much longer, or until `end` completes.
  void delayTask(long nanos, CompletableFuture<?> end) throws InterruptedException;

  // ---- For clients ----

  /// Runs tasks that may block on `threads`. A manual clock waits for these tasks before it moves.
  Executor tracking(Executor threads);

  /// See [dev.kvorum.client.Scheduler#await].
  <T> T await(CompletableFuture<T> result) throws InterruptedException, ExecutionException, TimeoutException;

  /// Waits until `end` completes, or until the timeout has passed on this clock or on the system's clock.
  void pause(long timeoutNanos, CompletableFuture<?> end) throws InterruptedException;

  // ---- For the application's threads ----

  /// After [#stop], the future fails with an `IllegalStateException`.
  <T> CompletableFuture<T> submit(Callable<T> command);

  /// Waits for `condition` without moving a manual clock. @return false after the timeout
  boolean waitUntil(BooleanSupplier condition, long timeoutNanos) throws InterruptedException;

  /// Like [#waitUntil], but moves a manual clock as far as `condition` needs.
  boolean runUntil(BooleanSupplier condition, long timeoutNanos) throws InterruptedException;

  /// Interrupts the running command, fails the waiting ones, runs `last`, and ends the scheduler's thread.
  CompletableFuture<Void> stop(Runnable last);
}

package dev.kvorum.env;

import java.util.concurrent.Executor;

/// The owner of mutable state: runs tasks one at a time, in the order they came.
///
/// In production each loop has a thread of its own; in the simulator one scheduler steps them all. While a loop is idle,
/// a thread that gives it a [ShortTask] may *borrow* the loop and run the turn itself. A loop has one owner at a time,
/// and each turn sees all writes of the turns before it. Timers and all other tasks run on the loop's own thread.
///
/// Tasks never block, except on the disk in loops whose work is the disk. A task that throws is our bug: the loop stops
/// and its `onFailure` (given to [Loops#loop]) hears of it once.
public interface Loop extends Executor {
  /// The bounded way in, for work that callers can be told to retry.
  ///
  /// @return false when the inbox is full or the loop has stopped; the task then never runs
  boolean offer(Runnable task);

  /// The way in for what must not be lost (completions from other loops, ticks): not bounded, dropped only after stop.
  @Override
  void execute(Runnable task);

  /// [#offer] for a lambda that is a [ShortTask].
  default boolean offerShort(ShortTask task) {
    return offer(task);
  }

  /// [#execute] for a lambda that is a [ShortTask].
  default void executeShort(ShortTask task) {
    execute(task);
  }

  /// Like [#execute], but an idle loop need not wake up. The task keeps its place in the order, so it runs at the latest
  /// before the next task, or when the loop stops.
  default void executeLazily(Runnable task) {
    execute(task);
  }

  /// Runs `task` on this loop, `delayNanos` from now at the earliest.
  Cancellable schedule(long delayNanos, Runnable task);

  /// True when the caller runs a turn of this loop, on the loop's own thread or as a borrower.
  boolean isCurrent();

  /// Guards owned state. @throws InvariantViolation when called from elsewhere
  default void assertCurrent() {
    Invariant.check(isCurrent(), "called outside the owning loop");
  }

  /// Runs what is queued, then ends; later tasks are dropped. Returns at once.
  void stop();

  /// Waits until the loop has ended. Never called from the loop itself.
  ///
  /// @return false when `timeoutNanos` passed first
  boolean awaitStopped(long timeoutNanos) throws InterruptedException;
}

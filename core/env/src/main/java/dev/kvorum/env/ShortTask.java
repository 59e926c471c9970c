package dev.kvorum.env;

/// A task that any thread may run for an idle [Loop], a network thread included (ADR 12).
///
/// The task does a small, bounded amount of work and never waits, not even for a page of a mapped file. The same must
/// hold for the loop's `afterBatch` after a turn of such tasks.
@FunctionalInterface
public interface ShortTask extends Runnable {
  /// The most tasks in one borrowed turn. A longer inbox goes to the loop's own thread.
  int PER_TURN_MAX = 64;

  /// Whether the task is short in the present state of the loop. If not, the loop's own thread runs the task. Called on
  /// the loop, directly before a borrowing thread would run the task.
  default boolean isShort() {
    return true;
  }
}

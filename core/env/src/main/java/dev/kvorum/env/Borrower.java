package dev.kvorum.env;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// A thread that runs the [ShortTask]s that it has given to idle loops, and so saves the wake-up of their threads.
///
/// The borrowed turns run after the thread's current task, never inside it. The thread does not own the loop until
/// then, so a thread that is slow to finish its task delays only the tasks that it has queued itself. Each instance is
/// confined to its thread.
public final class Borrower {
  /// The most borrowed turns in a row. The thread then wakes the remaining loops and returns to its own work.
  static final int TURNS_MAX = 8;

  private static final ThreadLocal<@Nullable Borrower> CURRENT = new ThreadLocal<>();

  private final Executor afterCurrentTask;
  private final Runnable runTurns = this::runTurns;
  private final ArrayDeque<ThreadLoop> pending = new ArrayDeque<>();
  private boolean scheduled;
  private boolean borrowing;

  private Borrower(Executor afterCurrentTask) {
    this.afterCurrentTask = afterCurrentTask;
  }

  /// Lets the calling thread borrow loops from now on. Its tasks must not wait for the result of a loop's task.
  ///
  /// @param afterCurrentTask queues a task for the calling thread, and never runs the task at once
  public static Borrower register(Executor afterCurrentTask) {
    Borrower borrower = new Borrower(afterCurrentTask);
    CURRENT.set(borrower);
    return borrower;
  }

  /// Whether the calling thread is inside a borrowed turn. The thread must then queue work for its own event loop like
  /// any other thread: an exception in that work would stop the borrowed loop.
  public static boolean isBorrowing() {
    Borrower borrower = CURRENT.get();
    return borrower != null && borrower.borrowing;
  }

  /// Null if the calling thread does not borrow.
  static @Nullable Borrower current() {
    return CURRENT.get();
  }

  /// Promises to run a turn of `loop`, or to wake its thread.
  void add(ThreadLoop loop) {
    if (!pending.contains(loop)) {
      pending.add(loop);
    }
    if (!scheduled) {
      scheduled = true;
      try {
        afterCurrentTask.execute(runTurns);
      } catch (RejectedExecutionException stopped) {
        wakePending();
      }
    }
  }

  void runTurns() {
    borrowing = true;
    try {
      for (int turns = 0; turns < TURNS_MAX && !pending.isEmpty(); turns++) {
        pending.remove().runBorrowed(this);
      }
    } finally {
      borrowing = false;
      wakePending();
    }
  }

  void wakePending() {
    scheduled = false;
    for (ThreadLoop loop = pending.poll(); loop != null; loop = pending.poll()) {
      loop.wake();
    }
  }
}

package dev.kvorum.embed.scheduling;

import dev.kvorum.env.Cancellable;
import java.util.ArrayDeque;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The manual clock, and all work that waits for it. One thread runs that work, in an order that depends only on the
/// work itself. Other threads may call [#nanos], [#post] and [#schedule].
final class EventQueue {
  private final Thread thread;
  private final Queue<Runnable> turns = new ArrayDeque<>();
  private final PriorityQueue<Timer> timers = new PriorityQueue<>();
  private final Queue<Runnable> fromOtherThreads = new ConcurrentLinkedQueue<>();
  private volatile long nowNanos;
  private long timerCount;
  private boolean inTurn;
  /// How long the current turn takes on the clock. Only a slow disk makes it more than 0.
  private long turnNanos;

  EventQueue(Thread thread) {
    this.thread = thread;
  }

  long nanos() {
    return nowNanos;
  }

  boolean isOwnThread() {
    return Thread.currentThread() == thread;
  }

  /// Runs `effect`, which only queues work, when the current turn has had its time. An effect from another thread waits
  /// until no other work is left, so that the moment of its arrival does not change the order.
  void post(Runnable effect) {
    if (!isOwnThread()) {
      fromOtherThreads.add(effect);
      LockSupport.unpark(thread);
    } else if (turnNanos > 0) {
      schedule(turnNanos, effect);
    } else {
      effect.run();
    }
  }

  /// Runs `effect`, which only queues work, after a delay.
  Cancellable schedule(long delayNanos, Runnable effect) {
    Timer timer = new Timer(effect);
    if (isOwnThread()) {
      add(timer, delayNanos);
    } else {
      post(() -> add(timer, delayNanos));
    }
    return timer;
  }

  private void add(Timer timer, long delayNanos) {
    timer.dueNanos = after(delayNanos);
    timer.order = timerCount++;
    timers.add(timer);
  }

  /// The time after a delay, without overflow.
  long after(long delayNanos) {
    return nowNanos + Math.clamp(delayNanos, 0, Long.MAX_VALUE - nowNanos);
  }

  void addTurn(Runnable turn) {
    turns.add(turn);
  }

  /// Outside a turn, no time is spent.
  void spend(long nanos) {
    if (inTurn) {
      turnNanos += Math.min(nanos, Long.MAX_VALUE - turnNanos);
    }
  }

  long turnNanos() {
    return turnNanos;
  }

  /// @return false if no turn is waiting
  boolean runTurn() {
    Runnable turn = turns.poll();
    if (turn == null) {
      return false;
    }
    inTurn = true;
    try {
      turn.run();
    } finally {
      inTurn = false;
      turnNanos = 0;
    }
    return true;
  }

  /// Runs one piece of the work that needs no time to pass. @return false if there is none
  boolean runNext() {
    if (runTurn() || runTimer(nowNanos)) {
      return true;
    }
    Runnable effect = fromOtherThreads.poll();
    if (effect != null) {
      effect.run();
    }
    return effect != null;
  }

  boolean hasPosts() {
    return !fromOtherThreads.isEmpty();
  }

  /// Moves the clock to the next timer and runs that timer. @return false if none is due by then; the clock is then at
  /// `limitNanos`
  boolean runTimer(long limitNanos) {
    Timer timer = timers.peek();
    if (timer == null || timer.dueNanos > limitNanos) {
      nowNanos = limitNanos;
      return false;
    }
    nowNanos = timers.remove().dueNanos;
    Runnable effect = timer.effect;
    if (effect != null) {
      effect.run();
    }
    return true;
  }

  private static final class Timer implements Cancellable, Comparable<Timer> {
    /// Null once cancelled.
    volatile @Nullable Runnable effect;
    long dueNanos;
    long order;

    Timer(Runnable effect) {
      this.effect = effect;
    }

    @Override
    public void cancel() {
      effect = null;
    }

    @Override
    public int compareTo(Timer other) {
      return dueNanos == other.dueNanos ? Long.compare(order, other.order) : Long.compare(dueNanos, other.dueNanos);
    }
  }
}

package dev.kvorum.embed.scheduling;

import dev.kvorum.env.Cancellable;
import dev.kvorum.env.Invariant;
import dev.kvorum.env.Loop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// A loop whose turns run on the thread of an [EventQueue]. Only that thread may stop the loop and wait for its end.
final class ManualLoop implements Loop {
  private final EventQueue events;
  private final int inboxMax;
  private final Runnable afterBatch;
  private final Consumer<Throwable> onFailure;
  private final Runnable turn;
  private final Queue<Runnable> inbox = new ArrayDeque<>();
  /// Whether a turn is running or will run.
  private boolean isAwake;
  private boolean isRunning;
  private boolean hasEnded;
  private volatile boolean isStopping;

  ManualLoop(EventQueue events, OwnedThreads owner, int inboxMax, Runnable afterBatch, Consumer<Throwable> onFailure) {
    this.events = events;
    this.inboxMax = inboxMax;
    this.afterBatch = afterBatch;
    this.onFailure = onFailure;
    this.turn = () -> owner.run(this::runTurn);
  }

  @Override
  public boolean offer(Runnable task) {
    if (isStopping || (events.isOwnThread() && inbox.size() >= inboxMax)) {
      return false;
    }
    execute(task);
    return true;
  }

  @Override
  public void execute(Runnable task) {
    if (isCurrent()) {
      inbox.add(task);
    } else {
      events.post(() -> add(task));
    }
  }

  private void add(Runnable task) {
    if (!isStopping) {
      inbox.add(task);
      if (!isAwake) {
        isAwake = true;
        events.addTurn(turn);
      }
    }
  }

  @Override
  public Cancellable schedule(long delayNanos, Runnable task) {
    AtomicBoolean cancelled = new AtomicBoolean(); // also while the task waits in the inbox
    Runnable unlessCancelled =
        () -> {
          if (!cancelled.get()) {
            task.run();
          }
        };
    Cancellable timer = events.schedule(delayNanos, () -> add(unlessCancelled));
    return () -> {
      cancelled.set(true);
      timer.cancel();
    };
  }

  private void runTurn() {
    if (hasEnded) {
      return;
    }
    isRunning = true;
    try {
      for (int left = inbox.size(); left > 0; left--) {
        inbox.remove().run();
      }
      afterBatch.run();
    } catch (Throwable failure) {
      isStopping = true;
      inbox.clear();
      onFailure.accept(failure);
    } finally {
      isRunning = false;
    }
    if (isStopping && inbox.isEmpty()) {
      hasEnded = true;
    } else if (events.turnNanos() > 0 && !isStopping) {
      events.schedule(events.turnNanos(), () -> events.addTurn(turn));
    } else if (inbox.isEmpty()) {
      isAwake = false;
    } else {
      events.addTurn(turn);
    }
  }

  @Override
  public boolean isCurrent() {
    return events.isOwnThread() && isRunning;
  }

  /// The last turns do not wait for a slow disk, because that would move the clock.
  @Override
  public void stop() {
    Invariant.check(events.isOwnThread(), "a manual loop is stopped by a command or by a loop");
    isStopping = true;
    events.addTurn(turn);
  }

  @Override
  public boolean awaitStopped(long timeoutNanos) {
    Invariant.check(events.isOwnThread() && !isRunning, "only a command waits for a manual loop");
    boolean hasTurns = true;
    while (!hasEnded && hasTurns) {
      hasTurns = events.runTurn();
    }
    return hasEnded;
  }
}

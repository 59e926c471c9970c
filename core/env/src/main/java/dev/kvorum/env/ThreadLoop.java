package dev.kvorum.env;

import java.util.PriorityQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One thread that runs tasks from an inbox and timers from a heap.
///
/// A turn takes what was waiting when it began (so that a steady stream of tasks cannot starve `afterBatch`), then the
/// timers that are due, then `afterBatch`, and sleeps only when nothing came meanwhile. A sender wakes the thread only
/// if it sleeps, so a busy loop needs no wake-ups.
///
/// A turn belongs to the thread that has set `owner`: the loop's own thread, or a [Borrower]. No task is left behind,
/// because each side writes first and reads second. A sender adds its task and then reads `asleep`. The loop's thread
/// sets `asleep` and then reads the inbox. A borrower clears `owner` and then reads the inbox and `wanted`.
final class ThreadLoop implements Loop, Runnable {
  private static final int PURGE_SIZE_MIN = 256;

  private final ConcurrentLinkedQueue<Runnable> inbox = new ConcurrentLinkedQueue<>();
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicReference<@Nullable Thread> owner = new AtomicReference<>();
  /// Confined to the loop's own thread.
  private final PriorityQueue<Timer> timers = new PriorityQueue<>();
  private final CountDownLatch ended = new CountDownLatch(1);
  private final int inboxMax;
  private final boolean borrowable;
  private final Runnable afterBatch;
  private final Consumer<Throwable> onFailure;
  private volatile Thread thread;
  private volatile boolean asleep;
  /// The loop's own thread has work and waits for a borrower to finish. No other borrower may begin.
  private volatile boolean wanted;
  private volatile boolean stopping;
  /// What a borrowed turn threw. Guarded by `owner`.
  private @Nullable Throwable borrowedFailure;
  private long timersMade;
  /// Canceled timers leave the heap whenever it has doubled.
  private int purgeAtSize = PURGE_SIZE_MIN;

  @SuppressWarnings("NullAway") // the thread is set by start, before any task can be seen
  ThreadLoop(int inboxMax, boolean borrowable, Runnable afterBatch, Consumer<Throwable> onFailure) {
    this.inboxMax = inboxMax;
    this.borrowable = borrowable;
    this.afterBatch = afterBatch;
    this.onFailure = onFailure;
  }

  void start(Thread own) {
    thread = own;
    own.start();
  }

  @Override
  public boolean offer(Runnable task) {
    if (stopping || waiting.get() >= inboxMax) {
      return false;
    }
    add(task);
    return true;
  }

  @Override
  public void execute(Runnable task) {
    if (!stopping || isCurrent()) {
      add(task);
    }
  }

  @Override
  public void executeLazily(Runnable task) {
    if (!stopping || isCurrent()) {
      waiting.incrementAndGet();
      inbox.add(task);
    }
  }

  private void add(Runnable task) {
    int backlog = waiting.incrementAndGet();
    inbox.add(task);
    if (!asleep) {
      return;
    }
    boolean isShort = borrowable && task instanceof ShortTask && backlog <= ShortTask.PER_TURN_MAX;
    Borrower borrower = isShort ? Borrower.current() : null;
    if (borrower == null) {
      wake();
    } else {
      borrower.add(this);
    }
  }

  void wake() {
    if (asleep) {
      asleep = false; // the next one to come need not wake it again; losing this race costs one unpark
      LockSupport.unpark(thread);
    }
  }

  @Override
  public Cancellable schedule(long delayNanos, Runnable task) {
    Timer timer = new Timer(System.nanoTime() + delayNanos, task);
    if (Thread.currentThread() == thread) {
      enter(timer);
    } else {
      execute(() -> enter(timer));
    }
    return timer;
  }

  private void enter(Timer timer) {
    timer.order = timersMade++;
    timers.add(timer);
    if (timers.size() >= purgeAtSize) {
      timers.removeIf(each -> each.task == null);
      purgeAtSize = Math.max(PURGE_SIZE_MIN, 2 * timers.size());
    }
  }

  @Override
  public boolean isCurrent() {
    return Thread.currentThread() == owner.get();
  }

  @Override
  public void stop() {
    stopping = true;
    wake();
  }

  @Override
  public boolean awaitStopped(long timeoutNanos) throws InterruptedException {
    Invariant.check(!isCurrent(), "a loop cannot wait for its own end");
    return ended.await(timeoutNanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void run() {
    Borrower borrower = Borrower.register(turns -> {}); // the turns are run below
    try {
      acquire(); // waits for the first task, because the object that owns this loop may still be under construction
      while (borrowedFailure == null && !(stopping && inbox.isEmpty())) {
        runTurn(borrower);
      }
      if (borrowedFailure != null) {
        throw borrowedFailure;
      }
    } catch (Throwable failure) {
      stopping = true;
      onFailure.accept(failure);
    } finally {
      stopping = true; // this thread stays the owner, so an ended loop cannot be borrowed
      borrower.wakePending();
      ended.countDown();
    }
  }

  /// A method of its own, because the JVM compiles the endless loop only after many thousand turns.
  private void runTurn(Borrower borrower) {
    runWaiting();
    runDueTimers();
    afterBatch.run();
    owner.set(null);
    borrower.runTurns();
    acquire();
  }

  /// Runs the short tasks at the head of the inbox on the calling thread, unless another thread will run them.
  void runBorrowed(Borrower borrower) {
    if (inbox.isEmpty() || !asleep || wanted || !owner.compareAndSet(null, Thread.currentThread())) {
      return;
    }
    int ran = 0;
    try {
      while (ran < ShortTask.PER_TURN_MAX && !stopping && inbox.peek() instanceof ShortTask task && task.isShort()) {
        inbox.remove();
        waiting.decrementAndGet();
        ran++;
        task.run();
      }
      if (ran > 0) {
        afterBatch.run();
      }
    } catch (Throwable failure) {
      borrowedFailure = failure;
      stopping = true;
    }
    owner.set(null);
    if (wanted || stopping) {
      wake();
    } else if (!inbox.isEmpty()) {
      if (ran == 0 || ran == ShortTask.PER_TURN_MAX) {
        wake();
      } else {
        borrower.add(this);
      }
    }
  }

  private void runWaiting() {
    for (int left = waiting.get(); left > 0; left--) {
      Runnable task = inbox.poll();
      if (task == null) {
        return;
      }
      waiting.decrementAndGet();
      task.run();
    }
  }

  /// A timer that becomes due meanwhile waits for the next turn, so a repeating timer cannot starve other tasks.
  private void runDueTimers() {
    long now = System.nanoTime();
    for (Timer timer = timers.peek(); timer != null && timer.dueNanos - now <= 0; timer = timers.peek()) {
      timers.poll();
      Runnable task = timer.task;
      if (task != null) {
        task.run();
      }
    }
  }

  /// Sleeps until there is work and no borrower owns the loop, and then takes the loop.
  private void acquire() {
    while (true) {
      asleep = true;
      Timer timer = timers.peek();
      long nanos = timer == null ? Long.MAX_VALUE : timer.dueNanos - System.nanoTime();
      if (nanos <= 0 || !inbox.isEmpty() || stopping) {
        wanted = true;
        if (owner.compareAndSet(null, thread)) {
          asleep = false;
          wanted = false;
          return;
        }
        LockSupport.park(this);
        wanted = false;
      } else if (timer == null) {
        LockSupport.park(this);
      } else {
        LockSupport.parkNanos(this, nanos);
      }
    }
  }

  private static final class Timer implements Cancellable, Comparable<Timer> {
    final long dueNanos;
    /// Null once the timer is canceled, so that it keeps nothing alive.
    volatile @Nullable Runnable task;
    long order;

    Timer(long dueNanos, Runnable task) {
      this.dueNanos = dueNanos;
      this.task = task;
    }

    @Override
    public void cancel() {
      task = null;
    }

    @Override
    public int compareTo(Timer other) {
      long byTime = dueNanos - other.dueNanos;
      return byTime != 0 ? Long.signum(byTime) : Long.compare(order, other.order);
    }
  }
}

package dev.kvorum.sim.world;

import dev.kvorum.env.Cancellable;
import dev.kvorum.env.Invariant;
import dev.kvorum.env.Loop;
import dev.kvorum.env.ShortTask;
import dev.kvorum.sim.world.EventQueue.Event;
import java.util.ArrayDeque;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A loop that the scheduler steps: the contract of [Loop], every freedom it leaves drawn from the seed.
///
/// A turn takes what waits (sometimes only some of it), the timers that are due, then `afterBatch`. Each task uses a
/// little time, and between any two of them, as at any operation of the disk, others may run.
///
/// An idle loop may be borrowed for its [ShortTask]s, as often as [SimLoops#borrowPercent] says. The borrower is the
/// loop that has queued the task, after its own turn, or else the network thread of the process.
public final class SimLoop implements Loop {
  private final SimHost host;
  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final String name;
  private final int inboxMax;
  private final Runnable afterBatch;
  private final Consumer<Throwable> onFailure;
  private final ArrayDeque<Runnable> inbox = new ArrayDeque<>();
  private final EventQueue timers = new EventQueue();
  private final Runnable awake = this::awake;
  /// The loops whose short tasks this loop's strand runs after its own turn.
  private final ArrayDeque<SimLoop> toBorrow = new ArrayDeque<>();
  private final Strand strand;
  /// The strand that runs a turn of this loop.
  private @Nullable Strand owner;
  private @Nullable Throwable borrowedFailure;
  private @Nullable Cancellable wakeUp;
  private long wakeUpAtNanos;
  private long timersMade;
  private boolean idle;
  private boolean stopping;
  private boolean ended;

  SimLoop(SimHost host, String name, int inboxMax, Runnable afterBatch, Consumer<Throwable> onFailure) {
    this.host = host;
    this.scheduler = host.scheduler();
    this.random = host.random().split();
    this.name = host.name() + "/" + name;
    this.inboxMax = inboxMax;
    this.afterBatch = afterBatch;
    this.onFailure = onFailure;
    this.strand = scheduler.spawn(host, this.name, this::live);
  }

  String name() {
    return name;
  }

  Strand strand() {
    return strand;
  }

  private void live() {
    try {
      acquire(); // the object that owns this loop may still be under construction
      while (borrowedFailure == null && !(stopping && inbox.isEmpty())) {
        turn();
        owner = null;
        borrowOthers();
        acquire();
      }
      if (borrowedFailure != null) {
        throw borrowedFailure;
      }
    } catch (Throwable failure) {
      stopping = true;
      scheduler.trace().event(scheduler.now(), name, "fails: " + failure);
      onFailure.accept(failure);
    }
    stopping = true;
    toBorrow.forEach(SimLoop::wake);
    ended = true;
  }

  private void turn() {
    int left = inbox.size();
    if (left > 1 && random.nextInt(8) == 0) {
      left = 1 + random.nextInt(left);
    }
    for (; left > 0; left--) {
      work(inbox.remove());
    }
    while (timers.nextNanos() <= scheduler.now()) {
      Runnable task = timers.remove().action;
      if (task != null) {
        work(task);
      }
    }
    afterBatch.run();
    scheduler.sleep(100);
  }

  private void work(Runnable task) {
    scheduler.spend(200 + random.nextLong(3_000));
    if (random.nextInt(8) == 0) {
      scheduler.sleep(0);
    }
    task.run();
  }

  private void borrowOthers() {
    for (int turns = 1 + random.nextInt(8); !toBorrow.isEmpty(); turns--) {
      SimLoop other = toBorrow.remove();
      if (turns > 0) {
        other.runBorrowed(strand);
      }
      if (!other.inbox.isEmpty() || other.stopping) {
        other.wake();
      }
    }
  }

  /// A starved loop is not borrowed: the scenario wants its tasks to wait.
  private void runBorrowed(Strand borrower) {
    if (!idle || owner != null || strand.heldUntilNanos > scheduler.now()) {
      return;
    }
    owner = borrower;
    borrower.borrowed = name;
    try {
      int tasksMax = random.nextInt(8) == 0 ? 1 + random.nextInt(4) : ShortTask.PER_TURN_MAX;
      int ran = 0;
      for (; ran < tasksMax && !stopping && inbox.peek() instanceof ShortTask task && task.isShort(); ran++) {
        work(inbox.remove());
      }
      if (ran > 0) {
        afterBatch.run();
        scheduler.trace().event(scheduler.now(), borrower.name, "has borrowed " + name, ran, 0);
      }
    } catch (Throwable failure) {
      borrowedFailure = failure;
      stopping = true;
    }
    borrower.borrowed = null;
    owner = null;
  }

  /// Waits for work, and then for the end of a borrowed turn.
  private void acquire() {
    rest();
    while (owner != null) {
      scheduler.sleep(scheduler.jitter());
    }
    owner = strand;
  }

  /// Until there is work.
  private void rest() {
    while (inbox.isEmpty() && toBorrow.isEmpty() && !stopping) {
      if (timers.size() > 0) {
        if (timers.nextNanos() <= scheduler.now()) {
          return;
        }
        wakeAt(timers.nextNanos() + random.nextLong(50_000));
      }
      idle = true;
      scheduler.suspend();
      idle = false;
    }
  }

  private void wakeAt(long nanos) {
    Cancellable pending = wakeUp;
    if (pending != null && wakeUpAtNanos <= nanos) {
      return;
    }
    if (pending != null) {
      pending.cancel();
    }
    wakeUpAtNanos = nanos;
    wakeUp = scheduler.after(nanos - scheduler.now(), awake);
  }

  private void awake() {
    wakeUp = null;
    if (idle) {
      scheduler.resumeAfter(strand, 0);
      idle = false;
    }
  }

  private void wake() {
    if (idle) {
      wakeAt(scheduler.now() + scheduler.jitter());
    }
  }

  @Override
  public boolean offer(Runnable task) {
    if (stopping || inbox.size() >= inboxMax) {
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
      inbox.add(task);
    }
  }

  private void add(Runnable task) {
    inbox.add(task);
    SimLoop borrower = idle && task instanceof ShortTask ? host.loops().borrower() : null;
    if (borrower == null) {
      wake();
    } else if (!borrower.toBorrow.contains(this)) {
      borrower.toBorrow.add(this);
      borrower.wake();
    }
  }

  /// Whether the running strand is this loop's own, and will go on to borrow other loops.
  boolean isOwnStrand() {
    return scheduler.current() == strand && !ended;
  }

  @Override
  public Cancellable schedule(long delayNanos, Runnable task) {
    Event timer = new Event(scheduler.now() + host.loops().simulated(delayNanos), timersMade++, task);
    if (scheduler.current() == strand) {
      timers.add(timer);
    } else {
      execute(() -> timers.add(timer));
    }
    return timer;
  }

  @Override
  public boolean isCurrent() {
    return owner != null && scheduler.current() == owner;
  }

  @Override
  public void stop() {
    stopping = true;
    wake();
  }

  @Override
  public boolean awaitStopped(long timeoutNanos) {
    Invariant.check(!isCurrent(), "a loop cannot wait for its own end");
    long stepNanos = 100_000;
    // Steps are counted, so that a pause of the whole process does not look like a loop that hangs.
    for (long leftNanos = host.loops().simulated(timeoutNanos); !ended; leftNanos -= stepNanos) {
      if (leftNanos <= 0) {
        return false;
      }
      scheduler.sleep(stepNanos);
    }
    return true;
  }
}

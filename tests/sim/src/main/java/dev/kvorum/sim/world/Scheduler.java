package dev.kvorum.sim.world;

import dev.kvorum.env.Cancellable;
import dev.kvorum.env.Invariant;
import dev.kvorum.sim.world.EventQueue.Event;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The scheduler of a simulated world, which controls time and the order of execution.
///
/// Events wait in a queue by time, and time jumps from one to the next. A task that becomes runnable starts after a
/// delay drawn from the seed. Code runs as [Strand]s, which use time ([#spend]) and yield to others ([#sleep]). It runs
/// on one thread and must not read another clock.
public final class Scheduler {
  private static final long SOON_NANOS = 5_000_000;

  /// Most events are due soon. They have a short queue of their own, apart from the many timeouts.
  private final EventQueue soon = new EventQueue();
  private final EventQueue later = new EventQueue();

  private final SplittableRandom random;
  private final Trace trace;
  private @Nullable Strand current;
  private long nowNanos;
  private long spentNanos;
  private long made;

  /// The arguments of the [#runUntil] that is under way.
  private BooleanSupplier goal = () -> true;

  private long limitNanos;

  public Scheduler(SplittableRandom random, Trace trace) {
    this.random = random;
    this.trace = trace;
  }

  public Trace trace() {
    return trace;
  }

  /// Nanoseconds since the world began, as the running strand sees it: what it has spent counts.
  public long now() {
    return nowNanos + spentNanos;
  }

  /// Runs `action` after `delayNanos`.
  public Cancellable after(long delayNanos, Runnable action) {
    Event event = new Event(now() + Math.max(0, delayNanos), made++, action);
    (delayNanos < SOON_NANOS ? soon : later).add(event);
    return event;
  }

  private int queued() {
    return soon.size() + later.size();
  }

  private long nextNanos() {
    return Math.min(soon.nextNanos(), later.nextNanos());
  }

  /// Starts a strand that runs `body`.
  ///
  /// @param host the process that it belongs to and dies with; null for none
  public Strand spawn(@Nullable SimHost host, String name, Runnable body) {
    Strand strand = new Strand(this, host, name, body);
    resumeAfter(strand, jitter());
    return strand;
  }

  /// How long something runnable waits for its turn: mostly little.
  long jitter() {
    int kind = random.nextInt(64);
    return kind == 0 ? random.nextLong(2_000_000) : kind < 8 ? random.nextLong(100_000) : 200 + random.nextLong(10_000);
  }

  Cancellable resumeAfter(Strand strand, long delayNanos) {
    return after(delayNanos, strand.resumption);
  }

  void resume(Strand strand) {
    SimHost host = strand.host;
    if (host != null) {
      if (!host.isAlive()) {
        return;
      }
      long wait = host.heldUntil(strand) - nowNanos;
      if (wait > 0) {
        resumeAfter(strand, wait + jitter());
        return;
      }
    }
    Invariant.check(current == null, "a strand is resumed within another");
    trace.event(nowNanos, strand.name, "runs", made, queued());
    current = strand;
    spentNanos = 0;
    try {
      strand.coroutine.resume();
    } finally {
      current = null;
      spentNanos = 0;
    }
  }

  /// The running strand; null between strands.
  @Nullable Strand current() {
    return current;
  }

  /// The running strand's name; the world's between strands.
  public String who() {
    Strand strand = current;
    return strand == null ? "world" : strand.name;
  }

  /// The running strand has worked for `nanos`: what it does from here on happens that much later.
  public void spend(long nanos) {
    if (current != null) {
      spentNanos += nanos;
    }
  }

  /// Lets time pass for the running strand, and others run meanwhile.
  public void sleep(long nanos) {
    Strand self = running();
    long total = spentNanos + nanos;
    spentNanos = 0;
    if (isNext(self, nowNanos + total)) {
      nowNanos += total;
      trace.event(nowNanos, self.name, "runs", ++made, queued());
    } else {
      resumeAfter(self, total);
      Coroutine.suspend();
    }
  }

  /// Whether `strand` would be resumed at `atNanos` before anything else happens. It then need not be suspended, which
  /// saves time and does not change the run.
  private boolean isNext(Strand strand, long atNanos) {
    SimHost host = strand.host;
    return atNanos >= nowNanos
        && atNanos <= limitNanos
        && nextNanos() > atNanos
        && (host == null || (host.isAlive() && host.heldUntil(strand) <= atNanos))
        && !goal.getAsBoolean();
  }

  /// Suspends the running strand until it is resumed.
  void suspend() {
    running();
    spentNanos = 0;
    Coroutine.suspend();
  }

  /// The running strand goes no further: its process is gone.
  void abandon() {
    running();
    Coroutine.suspend();
    throw new IllegalStateException("a dead strand is resumed");
  }

  private Strand running() {
    Strand strand = current;
    Invariant.check(strand != null, "only a strand can wait");
    return java.util.Objects.requireNonNull(strand);
  }

  /// Runs the next event that is not cancelled, if there is one.
  private void step() {
    Invariant.check(current == null, "the world is stepped from within");
    while (queued() > 0) {
      Event next = (soon.isBefore(later) ? soon : later).remove();
      if (next.action != null) {
        Invariant.check(next.atNanos >= nowNanos, "time runs backwards");
        nowNanos = next.atNanos;
        next.action.run();
        return;
      }
    }
  }

  /// Steps until `condition` holds or the clock passes `untilNanos`. @return whether it holds
  public boolean runUntil(BooleanSupplier condition, long untilNanos) {
    goal = condition;
    limitNanos = untilNanos;
    while (!condition.getAsBoolean()) {
      if (queued() == 0 || nextNanos() > untilNanos) {
        nowNanos = Math.max(nowNanos, untilNanos);
        return condition.getAsBoolean();
      }
      step();
    }
    return true;
  }
}

package dev.kvorum.recipefaults.workload;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.RequestException;
import dev.kvorum.recipefaults.process.ClientProcess;
import dev.kvorum.recipefaults.process.Journal;
import dev.kvorum.recipes.BackgroundRecipe;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One thread of a workload in one process. Other threads may only ask for its state, and interrupt it.
final class Worker {
  /// One use of a recipe.
  interface Round {
    void run(Worker worker) throws InterruptedException;
  }

  /// A wait with a timeout. @return empty if the time is over
  interface TimedWait<T> {
    Optional<T> run(Duration timeout) throws InterruptedException;
  }

  private static final int POLL_MILLIS_MAX = 400;

  private final Workload workload;
  private final ClientProcess process;
  private final String name;
  private volatile @Nullable Thread thread;
  private volatile @Nullable String problem = "has not succeeded since the faults ended";
  private volatile boolean hasEnded;
  private boolean beganAfterFaults;

  Worker(Workload workload, ClientProcess process, String role) {
    this.workload = workload;
    this.process = process;
    this.name = process + "-" + role;
  }

  /// Repeats `round` until the cleanup. Some rounds are interrupted at a random moment.
  void run(int idleMillisMax, Round round) {
    thread = Thread.currentThread();
    while (idleUntilNext(idleMillisMax)) {
      beganAfterFaults = !workload.hasFaults();
      if (workload.hasFaults() && workload.oneIn(10)) {
        long nanosMax = TimeUnit.SECONDS.toNanos(2) >> workload.random.nextInt(12);
        process.scheduler().after(workload.random.nextLong(nanosMax), this::interrupt);
      }
      try {
        round.run(this);
      } catch (InterruptedException e) {
        log("is interrupted");
      } catch (RuntimeException e) {
        workload.check(!process.isAlive(), "exceptions", () -> name + ": " + e + Journal.frames(e.getStackTrace()));
      }
    }
    hasEnded = true;
  }

  private boolean idleUntilNext(int millisMax) {
    idle(millisMax);
    Thread.interrupted();
    return process.isAlive() && workload.run.phase().get() != RunContext.Phase.CLEANUP;
  }

  /// Waits a moment, and says whether a background recipe stays open. A recipe that is open at the end of the faults
  /// stays open until the cleanup, because a new one would hide that the old one has stopped.
  boolean staysOpen() {
    return idleUntilNext(POLL_MILLIS_MAX) && !(workload.hasFaults() && workload.oneIn(80));
  }

  /// A recipe whose client is closed must not stop silently. If it does, this thread never ends, which is a finding.
  void awaitReportOfClosedClient(BackgroundRecipe recipe) {
    while (etcd().isClosed() && recipe.failure().isEmpty()) {
      idle(POLL_MILLIS_MAX);
    }
  }

  void idle(int millisMax) {
    process.scheduler().idle(millisMax);
  }

  /// Lets the calls of several workers collide.
  void awaitFullSecond() throws InterruptedException {
    long nanos = Math.floorMod(-process.scheduler().nanos(), TimeUnit.SECONDS.toNanos(1));
    process.scheduler().pause(nanos, new CompletableFuture<>());
  }

  ClientProcess process() {
    return process;
  }

  Etcd etcd() {
    return process.etcd();
  }

  void interrupt() {
    Thread current = thread;
    if (current != null) {
      current.interrupt();
    }
  }

  /// The worker has recovered if this round began after the faults.
  void succeeded() {
    if (beganAfterFaults) {
      problem = null;
    }
  }

  boolean hasRecovered() {
    return problem == null;
  }

  /// For a background recipe, which has recovered while `condition` holds.
  void expect(boolean condition, Supplier<String> otherwise) {
    if (!workload.hasFaults()) {
      problem = condition ? null : otherwise.get();
    }
  }

  /// Runs a call that may fail during faults. @return empty if it has failed
  <T> Optional<T> attempt(Supplier<T> call) {
    try {
      return Optional.of(call.get());
    } catch (RequestException e) {
      log("gets " + e);
      return Optional.empty();
    }
  }

  /// Waits for a random time, which is sometimes zero. @return empty after a timeout or a failure
  <T> Optional<T> attemptWithin(TimedWait<T> wait) throws InterruptedException {
    long timeoutNanos = workload.oneIn(4) ? 0 : workload.random.nextLong(workload.run.ttl().toNanos());
    long startNanos = process.scheduler().nanos();
    try {
      Optional<T> result = wait.run(Duration.ofNanos(timeoutNanos));
      if (result.isEmpty()) {
        log("has timed out");
        boolean isDue = process.scheduler().nanos() - startNanos >= timeoutNanos;
        workload.check(isDue, "timeout", () -> name + " has given up before its timeout");
      }
      return result;
    } catch (RequestException e) {
      log("gets " + e);
      return Optional.empty();
    }
  }

  /// Whether the present phase still waits for this worker.
  boolean isPending() {
    return process.isAlive() && (workload.run.phase().get() == RunContext.Phase.CLEANUP ? !hasEnded : problem != null);
  }

  String describePending() {
    Thread current = thread;
    String stack = current == null ? "" : Journal.frames(current.getStackTrace());
    return name + " " + Objects.requireNonNullElse(problem, "has not ended") + stack;
  }

  void log(String text) {
    workload.run.journal().log(workload.name, name + " " + text);
  }

  @Override
  public String toString() {
    return name;
  }
}

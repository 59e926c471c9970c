package dev.kvorum.recipefaults.process;

import dev.kvorum.client.Scheduler;
import dev.kvorum.client.rpc.Deadline;
import java.lang.reflect.Constructor;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/// The threads and timers of one process. Thread-safe.
///
/// Each task is a virtual thread. A *turn* of a thread lasts until the thread blocks, and runs as a timer of the
/// cluster's clock after a random delay. A manual clock runs its timers on one thread, so the seed decides the order of
/// all turns, and the speed of the machine does not matter.
public final class ProcessScheduler implements Scheduler {
  private static final Constructor<?> THREAD_BUILDER = threadBuilder();
  private static final int CLOCK_READS_PER_TURN_MAX = 100_000;

  private final String name;
  private final Scheduler clock;
  private final Random random;
  private final Journal journal;
  private final AtomicInteger clockReads = new AtomicInteger();
  private final Set<Thread> threads = new ConcurrentSkipListSet<>(Comparator.comparingLong(Thread::threadId));
  private volatile CompletableFuture<Boolean> resumed = CompletableFuture.completedFuture(true);

  public ProcessScheduler(String name, Scheduler clock, Random random, Journal journal) {
    this.name = name;
    this.clock = clock;
    this.random = random;
    this.journal = journal;
  }

  private void fail(String rule, Throwable cause) {
    journal.fail("client", rule, name + ": " + cause + Journal.frames(cause.getStackTrace()));
  }

  /// Each thread draws its own delays, because a member ends simultaneous calls in an order that no seed decides.
  private Thread newThread(Runnable task) {
    Random delays = new Random(random.nextLong());
    Executor turns = turn -> schedule(turn, delays);
    try {
      Thread.Builder builder = (Thread.Builder) THREAD_BUILDER.newInstance(turns);
      return builder.name(name).uncaughtExceptionHandler((_, e) -> fail("exceptions", e)).unstarted(task);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /// No public API sets the executor of a virtual thread. This needs `--add-opens=java.base/java.lang=ALL-UNNAMED`.
  private static Constructor<?> threadBuilder() {
    try {
      Constructor<?> constructor = Thread.ofVirtual().getClass().getDeclaredConstructor(Executor.class);
      constructor.setAccessible(true);
      return constructor;
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException("this JDK cannot run virtual threads on a given executor", e);
    }
  }

  private void schedule(Runnable turn, Random delays) {
    long delayNanos = 1 + delays.nextLong(delays.nextInt(50) == 0 ? 20_000_000 : 200_000);
    clock.afterNonBlocking(
        delayNanos,
        () -> {
          if (resumed.isDone()) {
            clockReads.set(0);
            turn.run();
          } else {
            resumed.thenRun(() -> schedule(turn, delays));
          }
        });
  }

  /// No turn starts until [#resume]. Time goes on.
  public void suspend() {
    if (resumed.isDone()) {
      resumed = new CompletableFuture<>();
    }
  }

  public void resume() {
    resumed.complete(true);
  }

  /// The threads that have not ended.
  public List<Thread> threads() {
    return List.copyOf(threads);
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  /// Stops a thread that retries without ever blocking, because a manual clock would wait for it for ever.
  @Override
  public long nanos() {
    if (clockReads.incrementAndGet() > CLOCK_READS_PER_TURN_MAX) {
      fail("busy-loop", new IllegalStateException("a thread never blocks"));
      new CompletableFuture<Void>().join();
    }
    return clock.nanos();
  }

  @Override
  public Deadline deadline(Duration timeout) {
    return new Deadline(this::nanos, this::nanos, timeout);
  }

  @Override
  public void after(long nanos, Runnable task) {
    clock.afterNonBlocking(nanos, () -> run(task));
  }

  @Override
  public void run(Runnable task) {
    Thread thread =
        newThread(
            () -> {
              try {
                task.run();
              } finally {
                threads.remove(Thread.currentThread());
              }
            });
    threads.add(thread);
    thread.start();
  }

  @Override
  public void runNonBlocking(Runnable task) {
    run(task);
  }

  @Override
  public Executor results() {
    return this::run;
  }

  @Override
  public void pause(long nanos, CompletableFuture<?> end) throws InterruptedException {
    try {
      CompletableFuture.anyOf(end, timer(nanos)).get();
    } catch (ExecutionException _) {
      // a failure of `end` ends the pause, too
    }
  }

  /// Completes after that time, even while the process is suspended.
  CompletableFuture<Boolean> timer(long nanos) {
    CompletableFuture<Boolean> timer = new CompletableFuture<>();
    clock.afterNonBlocking(nanos, () -> timer.complete(true));
    return timer;
  }

  /// Waits for a random time. An interrupt does not end the wait, and stays pending.
  public void idle(long millisMax) {
    timer(1 + random.nextLong(TimeUnit.MILLISECONDS.toNanos(millisMax))).join();
  }
}

package dev.kvorum.env;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.Await;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BorrowerTest {
  private static final long DEADLINE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final List<ExecutorService> threads = new ArrayList<>();
  private final List<Loop> made = new ArrayList<>();
  private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> failures = new LinkedBlockingQueue<>();
  private final ExecutorService network = borrowingThread();

  @AfterEach
  void stop() {
    made.forEach(Loop::stop);
    threads.forEach(ExecutorService::shutdownNow);
  }

  @Test
  void aShortTaskRunsOnItsSenderAfterTheCurrentTask() throws Exception {
    Loop loop = idleLoop(new ThreadLoops(1), () -> note("batch"));
    network.execute(
        () -> {
          loop.executeShort(() -> note("first " + loop.isCurrent() + " " + Borrower.isBorrowing()));
          loop.executeShort(() -> note("second"));
          note("sender " + loop.isCurrent() + " " + Borrower.isBorrowing());
        });
    expect("sender false false on network", "first true true on network", "second on network", "batch on network");
    assertThat(on(network, loop::isCurrent)).isFalse();
  }

  @Test
  void aTaskThatIsNotShortNowAndTheTasksBehindItGoToTheOwnThread() throws Exception {
    Loop loop = idleLoop();
    network.execute(
        () -> {
          loop.executeShort(() -> note("before"));
          loop.execute(
              new ShortTask() {
                @Override
                public boolean isShort() {
                  return false;
                }

                @Override
                public void run() {
                  note("long");
                }
              });
          loop.executeShort(() -> note("behind"));
        });
    expect("before on network", "long on own", "behind on own");
  }

  @Test
  void timersAndPlainTasksOfABorrowedTurnRunOnTheOwnThread() throws Exception {
    Loop loop = idleLoop();
    network.execute(
        () ->
            loop.executeShort(
                () -> {
                  loop.execute(() -> note("plain"));
                  loop.schedule(0, () -> note("timer"));
                }));
    expect("plain on own", "timer on own");
  }

  @Test
  void aLongInboxWakesTheOwnThreadWhileTheSenderIsStillBusy() throws Exception {
    Loop loop = idleLoop();
    network.execute(
        () -> {
          for (int i = 0; i < ShortTask.PER_TURN_MAX; i++) {
            loop.executeShort(() -> {});
          }
          loop.executeShort(() -> note("last"));
          await(new CountDownLatch(1));
        });
    expect("last on own");
  }

  @Test
  void aBorrowerHandsBackALoopThatNeverRunsOutOfTasks() throws Exception {
    Loop loop = idleLoop();
    network.execute(() -> loop.executeShort(() -> repeatWhileBorrowed(loop, 0)));
    expect(ShortTask.PER_TURN_MAX + " borrowed on own");
  }

  private void repeatWhileBorrowed(Loop loop, int count) {
    if (Borrower.isBorrowing()) {
      loop.executeShort(() -> repeatWhileBorrowed(loop, count + 1));
    } else {
      note(count + " borrowed");
    }
  }

  @Test
  void aBorrowerHandsBackLoopsThatKeepEachOtherBusy() throws Exception {
    Loop one = idleLoop();
    Loop other = idleLoop();
    network.execute(() -> one.executeShort(() -> alternate(one, other, 0)));
    expect(Borrower.TURNS_MAX + " turns on own");
  }

  private void alternate(Loop current, Loop next, int count) {
    if (Borrower.isBorrowing()) {
      next.executeShort(() -> alternate(next, current, count + 1));
    } else {
      note(count + " turns");
    }
  }

  @Test
  void aFailureInABorrowedTurnEndsTheLoopAndNotTheBorrower() throws Exception {
    Loop loop = idleLoop();
    network.execute(
        () -> {
          loop.executeShort(
              () -> {
                throw new InvariantViolation(Thread.currentThread().getName());
              });
          loop.executeShort(() -> note("after the failure"));
        });
    assertThat(loop.awaitStopped(DEADLINE_NANOS)).isTrue();
    assertThat(on(network, () -> loop.offerShort(() -> note("after the end")))).isFalse();
    assertThat(failures).containsExactly("network, reported on own");
    assertThat(seen).isEmpty();
  }

  @Test
  void aLoopDoesNotEndDuringABorrowedTurn() throws Exception {
    Loop loop = idleLoop();
    CountDownLatch release = new CountDownLatch(1);
    network.execute(
        () -> {
          loop.executeShort(
              () -> {
                note("begun");
                await(release);
              });
          loop.executeShort(() -> note("queued"));
        });
    expect("begun on network");
    loop.stop();
    assertThat(loop.awaitStopped(TimeUnit.MILLISECONDS.toNanos(10))).isFalse();
    release.countDown();
    assertThat(loop.awaitStopped(DEADLINE_NANOS)).isTrue();
    assertThat(seen).containsExactly("queued on own");
  }

  @Test
  void aThreadThatIsShuttingDownWakesTheLoop() throws Exception {
    Loop loop = idleLoop();
    network.execute(
        () -> {
          Borrower.register(
              turns -> {
                throw new RejectedExecutionException();
              });
          loop.executeShort(() -> note("task"));
        });
    expect("task on own");
  }

  @Test
  void noLoopIsBorrowedWhereFailpointsCanBeSet() throws Exception {
    Loop loop = idleLoop(RealWorld.create(Disks.ofThisMachine(), new ThreadLoops(1), point -> null).loops(), () -> {});
    network.execute(() -> loop.executeShort(() -> note("task")));
    expect("task on own");
  }

  @Test
  void aLazyTaskRunsBeforeTheNextTaskOrAtTheStop() throws Exception {
    Loop loop = idleLoop();
    loop.executeLazily(() -> note("lazy"));
    loop.execute(() -> note("next"));
    expect("lazy on own", "next on own");
    loop.executeLazily(() -> note("last"));
    loop.stop();
    expect("last on own");
  }

  /// Each sender waits for its tasks before it sends more, so a lost wake-up stops the test. The counters are plain
  /// fields, so a second owner or a missing memory barrier shows as a wrong count.
  @SeededTest
  void tasksOfManySendersRunOnceInOrderAndOneAtATime(long seed) throws Exception {
    int senders = 3;
    int rounds = Tier.count(500, 200_000);
    AtomicInteger inside = new AtomicInteger();
    int[] next = new int[senders];
    Runnable alone = () -> Invariant.check(inside.get() == 0, "two owners");
    Loop loop = idleLoop(new ThreadLoops(1), alone);
    Loop second = idleLoop();
    SplittableRandom seeds = new SplittableRandom(seed);
    List<Future<Integer>> sent = new ArrayList<>();
    for (int i = 0; i < senders; i++) {
      int sender = i;
      SplittableRandom random = seeds.split();
      ExecutorService thread = borrowingThread();
      ExecutorService driver = Executors.newSingleThreadExecutor();
      threads.add(driver);
      Callable<Integer> send =
          () -> {
            Semaphore done = new Semaphore(0);
            int count = 0;
            for (int round = 0; round < rounds; round++) {
              int burst = random.nextInt(50) == 0 ? 100 : 1 + random.nextInt(3);
              for (int left = burst; left > 0; left--) {
                int number = count++;
                int kind = random.nextInt(16);
                ShortTask task =
                    () -> {
                      loop.assertCurrent();
                      Invariant.check(inside.incrementAndGet() == 1, "two owners");
                      Invariant.check(next[sender]++ == number, "out of order");
                      switch (kind) {
                        case 0 -> loop.schedule(1_000, alone);
                        case 1 -> Thread.yield();
                        default -> {}
                      }
                      second.executeShort(done::release);
                      inside.decrementAndGet();
                    };
                thread.execute(() -> loop.execute(kind == 2 ? task::run : task));
              }
              assertThat(done.tryAcquire(burst, DEADLINE_NANOS, TimeUnit.NANOSECONDS)).as("%s", failures).isTrue();
            }
            return count;
          };
      sent.add(driver.submit(send));
    }
    for (int i = 0; i < senders; i++) {
      assertThat(sent.get(i).get()).isEqualTo(next[i]);
    }
    assertThat(failures).isEmpty();
  }

  private ExecutorService borrowingThread() {
    ExecutorService thread = Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("network").factory());
    thread.execute(() -> Borrower.register(thread));
    threads.add(thread);
    return thread;
  }

  private Loop idleLoop() throws Exception {
    return idleLoop(new ThreadLoops(1), () -> {});
  }

  /// A loop whose thread is parked.
  private Loop idleLoop(Loops loops, Runnable afterBatch) throws Exception {
    Loop loop =
        loops.loop(
            "own",
            1_000,
            afterBatch,
            failure -> failures.add(failure.getMessage() + ", reported on " + Thread.currentThread().getName()));
    made.add(loop);
    CompletableFuture<Thread> own = new CompletableFuture<>();
    loop.execute(() -> own.complete(Thread.currentThread()));
    Thread thread = own.get(DEADLINE_NANOS, TimeUnit.NANOSECONDS);
    Await.until(
        "an idle loop", () -> LockSupport.getBlocker(thread) == loop && thread.getState() == Thread.State.WAITING);
    seen.clear();
    return loop;
  }

  private void note(String what) {
    seen.add(what + " on " + Thread.currentThread().getName());
  }

  private void expect(String... notes) throws InterruptedException {
    for (String note : notes) {
      assertThat(seen.poll(DEADLINE_NANOS, TimeUnit.NANOSECONDS)).isEqualTo(note);
    }
  }

  private static <T> T on(ExecutorService thread, Callable<T> call) throws Exception {
    return thread.submit(call).get(DEADLINE_NANOS, TimeUnit.NANOSECONDS);
  }

  /// Ends early when the test interrupts its threads.
  private static void await(CountDownLatch latch) {
    try {
      assertThat(latch.await(DEADLINE_NANOS, TimeUnit.NANOSECONDS)).isTrue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

package dev.kvorum.member.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.request.PacedAnswer.Workers;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.junit.jupiter.api.Test;

class PacedAnswerTest {
  private final Queue<Runnable> workers = new ArrayDeque<>();
  private int stepped;
  private int due;

  private void work() {
    for (Runnable next = workers.poll(); next != null; next = workers.poll()) {
      next.run();
    }
  }

  @Test
  void stepsFollowEachOtherAsLongAsTheyAreDue() {
    due = 3;
    PacedAnswer pace = new PacedAnswer(Workers.of(workers::add), () -> stepped++, () -> stepped < due, why -> {});
    pace.proceed();
    pace.proceed();
    assertThat(workers).hasSize(1);
    work();
    assertThat(stepped).isEqualTo(3);
    due = 5;
    pace.proceed();
    work();
    assertThat(stepped).isEqualTo(5);
  }

  @Test
  void whoeverIsNotTakenHearsOfItInstead() {
    AtomicInteger refused = new AtomicInteger();
    PacedAnswer pace =
        new PacedAnswer(
            Workers.of(
                task -> {
                  throw new RejectedExecutionException();
                }),
            () -> stepped++,
            () -> true,
            why -> refused.incrementAndGet());
    pace.proceed();
    assertThat(refused).hasValue(1);
    assertThat(stepped).isZero();
  }

  /// The connection's loop asks for more at the very moment in which a worker ends.
  @Test
  void noStepFollowsTheEndWhoeverAsksMeanwhile() throws InterruptedException {
    int rounds = 200_000;
    AtomicIntegerArray ends = new AtomicIntegerArray(rounds);
    PacedAnswer[] pace = new PacedAnswer[rounds];
    for (int i = 0; i < rounds; i++) {
      int round = i;
      pace[i] =
          new PacedAnswer(
              Workers.of(Runnable::run),
              () -> {
                ends.incrementAndGet(round);
                pace[round].end();
              },
              () -> true,
              why -> {});
    }
    AtomicInteger arrived = new AtomicInteger();
    Runnable asks =
        () -> {
          for (int i = 0; i < rounds; i++) {
            arrived.incrementAndGet();
            while (arrived.get() < 2 * (i + 1)) {
              Thread.yield(); // both begin each round together
            }
            pace[i].proceed();
          }
        };
    Thread other = Thread.ofPlatform().daemon().start(asks);
    asks.run();
    other.join();
    for (int i = 0; i < rounds; i++) {
      assertThat(ends.get(i)).as("ends of round %d", i).isEqualTo(1);
    }
  }
}

package dev.kvorum.inspect.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class InspectionQueueTest {
  private final List<String> events = new ArrayList<>();

  private void submit(InspectionQueue queue, int number) {
    queue.submit(() -> events.add("ran " + number), () -> events.add("rejected " + number));
  }

  @Test
  void itUsesOneWorkerAndRejectsWhatDoesNotFit() {
    Queue<Runnable> workers = new ArrayDeque<>();
    InspectionQueue queue = new InspectionQueue(workers::add);
    IntStream.rangeClosed(0, InspectionQueue.TASKS_MAX).forEach(number -> submit(queue, number));

    while (!workers.isEmpty()) {
      assertThat(workers).hasSize(1);
      workers.remove().run();
    }

    assertThat(events).hasSize(33).startsWith("rejected 32", "ran 0").endsWith("ran 31");
  }

  @Test
  void otherTasksOvertakeSlowOnes() {
    Queue<Runnable> workers = new ArrayDeque<>();
    InspectionQueue queue = new InspectionQueue(workers::add);
    IntStream.range(0, 100).forEach(number -> queue.submitSlow(() -> events.add("slow"), () -> {}));
    submit(queue, 0);

    while (!workers.isEmpty()) {
      workers.remove().run();
    }

    assertThat(events).hasSize(9).startsWith("slow", "ran 0", "slow");
  }

  @Test
  void itGoesOnAfterTheWorkersWereFull() {
    InspectionQueue queue =
        new InspectionQueue(
            task -> {
              if (events.isEmpty()) {
                throw new RejectedExecutionException();
              }
              task.run();
            });

    submit(queue, 0);
    submit(queue, 1);

    assertThat(events).containsExactly("rejected 0", "ran 1");
  }
}

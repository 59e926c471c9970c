package dev.kvorum.member.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.SteppedClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class WaitQueueTest {
  private final MemoryBudget memory = new MemoryBudget(1 << 20);
  private final Fairness fairness = new Fairness(true, new SteppedClock(0), memory);
  private final Queue<Runnable> owner = new ArrayDeque<>();
  private final WaitQueue<WaitingTask> queue = WaitQueue.sorted(fairness, owner::add);
  private final List<String> events = new ArrayList<>();

  /// A call that has left its charge of 100 bytes to its wait.
  private Lifetime add(String name, long rank) {
    Lifetime lifetime = new Lifetime(memory, 1);
    assertThat(lifetime.tryCharge(100, false)).isTrue();
    Caller caller = Caller.LOCAL.with(lifetime);
    queue.add(new WaitingTask(caller, () -> events.add(name), why -> events.add(name + ": " + why.text())), rank);
    lifetime.release();
    return lifetime;
  }

  @Test
  void requestsLeaveByRankAndThenByArrival() {
    add("c", 2);
    add("a", 1);
    add("late", 3);
    add("b", 1);

    queue.drain(wait -> wait.rank() <= 2, WaitingTask::run);

    assertThat(events).containsExactly("a", "b", "c");
    assertThat(memory.usedBytes()).isEqualTo(100);
  }

  @Test
  void anEndedRequestIsChargedUntilTheOwnerHasTakenItOut() {
    add("first", 1);
    add("gone", 2).end();
    assertThat(memory.usedBytes()).isEqualTo(200);

    owner.remove().run();

    assertThat(events).containsExactly("gone: context canceled");
    assertThat(queue.size()).isOne();
    assertThat(memory.usedBytes()).isEqualTo(100);
  }

  @Test
  void aRequestThatEndsAtItsTurnIsRefusedOnce() {
    add("gone", 1).end();

    queue.drain(WaitingTask::run);
    owner.remove().run();

    assertThat(events).containsExactly("gone: context canceled");
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void theEndOfARequestThatHasLeftDoesNotReachTheOwner() {
    Lifetime served = add("served", 1);
    queue.drain(WaitingTask::run);

    served.end();

    assertThat(owner).isEmpty();
  }

  @Test
  void deadlinesAndAStopRefuse() {
    add("due", 5);
    add("waiting", 6);

    queue.timeOut(5);
    queue.close();
    add("later", 1);

    assertThat(events)
        .containsExactly(
            "due: etcdserver: request timed out", "waiting: etcdserver: server stopped",
            "later: etcdserver: server stopped");
    assertThat(memory.usedBytes()).isZero();
  }
}

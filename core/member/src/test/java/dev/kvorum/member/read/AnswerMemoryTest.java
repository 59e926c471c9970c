package dev.kvorum.member.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdException;
import dev.kvorum.member.SteppedClock;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryPlan;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AnswerMemoryTest {
  private static final long LIMIT = 10_000_000;
  private static final long CALL = 1_000;

  private final MemoryBudget memory = new MemoryBudget(LIMIT);
  private final Fairness fairness = new Fairness(true, new SteppedClock(0), memory);
  private final AnswerMemory answers = new AnswerMemory(fairness);

  /// The reads whose responses are being sent.
  private final Queue<Caller> sending = new ArrayDeque<>();

  private final List<EtcdException> refusals = new ArrayList<>();

  private Caller open(String remote) {
    Caller caller = new Caller(null, null, remote, Runnable::run).with(new Lifetime(memory, 1));
    caller.lifetime().countFor(fairness.memory().open(caller.client()));
    assertThat(caller.lifetime().tryCharge(CALL, false)).isTrue();
    return caller.as(new Login("user of " + remote, 0)); // memory is shared before the login
  }

  private void read(Caller caller, LongSupplier bytes) {
    if (answers.tryCharge(caller, bytes.getAsLong(), () -> read(caller, bytes), refusals::add)) {
      sending.add(caller);
    }
  }

  private void burst(String remote, int reads, long bytes) {
    for (int i = 0; i < reads; i++) {
      read(open(remote), () -> bytes);
    }
  }

  /// @return the clients, in the order of their responses
  private List<String> sendAll() {
    List<String> sent = new ArrayList<>();
    while (!sending.isEmpty()) {
      assertThat(memory.usedBytes()).isLessThan(LIMIT + memory.plan().bytes(MemoryPlan.Part.OVERDRAFT));
      sent.add(sending.element().remote());
      sending.remove().lifetime().release();
    }
    assertThat(memory.usedBytes()).isZero();
    assertThat(memory.hasWaiters()).isFalse();
    return sent;
  }

  @Test
  void aBurstOfTenTimesTheBudgetIsAnsweredInTurn() {
    burst("a:1", 1_000, 100_000);

    assertThat(sendAll()).hasSize(1_000);
    assertThat(memory.refusals()).isZero();
  }

  @Test
  void readsGoOnWhenTheWaitingCallsFillTheBudget() {
    List<Caller> callers = IntStream.range(0, (int) (LIMIT / CALL)).mapToObj(i -> open(i + ":1")).toList();
    callers.forEach(caller -> read(caller, () -> 100_000));

    assertThat(sendAll()).hasSameSizeAs(callers);
  }

  @Test
  void aQuietClientDoesNotWaitForOneThatDoesNotRead() {
    burst("stalled:1", 500, 100_000);
    assertThat(memory.hasWaitersBesides("stalled:1")).isFalse();

    burst("quiet:1", 1, 500_000);

    assertThat(sending).last().extracting(Caller::remote).isEqualTo("quiet:1");
  }

  @Test
  void aSecondBusyClientGetsItsTurns() {
    burst("a:1", 1_000, 100_000);
    burst("b:1", 100, 100_000);
    assertThat(memory.hasWaitersBesides("a:1")).isTrue();

    assertThat(sendAll().lastIndexOf("b:1")).isLessThan(300);
  }

  @Test
  void aResponseThatHasGrownWaitsAgainWithoutItsRoom() {
    burst("a:1", 100, 100_000);
    Iterator<Long> sizes = List.of(100_000L, 5_000_000L, 5_100_000L).iterator();
    read(open("a:1"), sizes::next);
    burst("a:1", 100, 100_000);

    assertThat(sendAll()).hasSize(201);
  }

  @Test
  void onlyWhatCanNeverFitIsRefused() {
    burst("a:1", 3, LIMIT * 7 / 10);
    Caller tooLarge = open("b:1");
    read(tooLarge, () -> LIMIT);
    tooLarge.lifetime().release();

    assertThat(refusals).containsExactly(MemoryBudget.refusal());
    assertThat(sendAll()).hasSize(3);
  }
}

package dev.kvorum.member.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.SteppedClock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemorySharesTest {
  private static final long LIMIT = 64 << 20;
  private static final long CALL = 4_096;

  private final MemoryBudget budget = new MemoryBudget(LIMIT);
  private final List<MemoryShares.Share> open = new ArrayList<>();
  private MemoryShares shares = new Fairness(true, new SteppedClock(0), budget).memory();

  /// @return the bytes that the calls have got before the first refusal
  private long fill(String client, String connection) {
    long before = budget.usedBytes();
    while (budget.tryTake(CALL)) {
      open.add(shares.open(new ClientId(client, connection)));
      if (!open.getLast().tryAdd(CALL)) {
        budget.give(CALL);
        break;
      }
    }
    return budget.usedBytes() - before;
  }

  @Test
  void aLoneConnectionGetsMostOfTheBudgetAndLeavesRoomForOthers() {
    assertThat(fill("noisy", "1")).isBetween(LIMIT * 84 / 100, LIMIT * 86 / 100);
    assertThat(fill("noisy", "2")).isGreaterThan(LIMIT / 20);
    assertThat(fill("quiet", "1")).isGreaterThan(LIMIT / 20);
  }

  @Test
  void aClientCannotFillTheBudgetWithMoreConnections() {
    for (int i = 0; i < 50; i++) {
      fill("noisy", "connection " + i);
    }

    assertThat(fill("quiet", "1")).isGreaterThan(LIMIT / 20);
  }

  @Test
  void aRequestThatHasHadToWaitIsNotRefusedForThoseBehindIt() {
    MemoryShares.Share first = shares.open(new ClientId("noisy", "1"));
    first.beginWait();
    fill("noisy", "1");
    budget.force(CALL);
    assertThat(first.tryAdd(CALL)).isFalse();

    first.endWait();

    assertThat(first.tryAdd(CALL)).isTrue();
  }

  @Test
  void closedCallsCountNoLonger() {
    long first = fill("noisy", "1");
    open.forEach(share -> share.remove(CALL));
    budget.give(first);

    assertThat(fill("noisy", "1")).isEqualTo(first);
  }

  @Test
  void withoutFairAdmissionOneConnectionCanTakeAll() {
    shares = new Fairness(false, new SteppedClock(0), budget).memory();

    assertThat(fill("noisy", "1")).isEqualTo(LIMIT);
  }
}

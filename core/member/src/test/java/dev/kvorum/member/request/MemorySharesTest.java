package dev.kvorum.member.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemorySharesTest {
  private static final long LIMIT = 64 << 20;
  private static final long CALL = 4_096;

  private final MemoryBudget budget = new MemoryBudget(LIMIT);
  private final MemoryShares shares = new MemoryShares(budget);
  private final List<Lifetime> open = new ArrayList<>();
  private long callBytes = CALL;

  /// @return the bytes that the calls have got before the first one has to wait
  private long fill(String client, String connection) {
    long before = budget.usedBytes();
    while (true) {
      Lifetime call = new Lifetime(budget, 1);
      call.countFor(shares.open(new ClientId(client, connection)));
      if (!call.hasRoomForSmall(callBytes)) {
        return budget.usedBytes() - before;
      }
      call.charge(callBytes);
      open.add(call);
    }
  }

  @Test
  void aLoneConnectionGetsHalfOfTheBudgetAndLeavesRoomForQuietOnes() {
    assertThat(fill("noisy", "1")).isEqualTo(LIMIT / 2);
    assertThat(fill("quiet", "1")).isCloseTo(LIMIT / 10, within(CALL));
  }

  @Test
  void largeCallsOfManyConnectionsLeaveRoomForSmallOnes() {
    callBytes = LIMIT / 16;
    for (int i = 0; i < 50; i++) {
      fill("noisy", "connection " + i);
    }

    callBytes = CALL;
    assertThat(fill("quiet", "1")).isGreaterThan(LIMIT / 32);
  }

  @Test
  void quietClientsTogetherLeaveAnEighth() {
    for (int i = 0; i < 50; i++) {
      fill("client " + i, "1");
    }

    assertThat(budget.usedBytes()).isEqualTo(LIMIT / 8 * 7);
  }

  @Test
  void closedCallsCountNoLonger() {
    long first = fill("noisy", "1");
    open.forEach(Lifetime::release);

    assertThat(fill("noisy", "1")).isEqualTo(first);
  }
}

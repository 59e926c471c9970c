package dev.kvorum.member.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdException;
import dev.kvorum.member.SteppedClock;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.FairSlots;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryPlan;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LargeReadsTest {
  private final List<Integer> begun = new ArrayList<>();
  private final Queue<Runnable> running = new ArrayDeque<>();

  private static LargeReads reads(MemoryBudget memory) {
    return new LargeReads(memory, new Fairness(true, new SteppedClock(0), memory));
  }

  private FakeRead submit(LargeReads reads, int name) {
    FakeRead read = new FakeRead(name);
    reads.submit(Caller.LOCAL.with(read.lifetime), 1, read, why -> read.refusal = why);
    return read;
  }

  @Test
  void aFewLargeReadsHaveTheirTurnAndTheOthersWaitInOrder() {
    MemoryBudget memory = new MemoryBudget(4 * LargeReads.SLOT_BYTES);
    LargeReads reads = reads(memory);
    List<FakeRead> all = IntStream.range(0, 5).mapToObj(name -> submit(reads, name)).toList();
    assertThat(begun).containsExactly(0, 1);
    assertThat(reads.waiting()).isEqualTo(3);
    assertThat(memory.usedBytes()).isEqualTo(2 * LargeReads.SLOT_BYTES);
    all.get(2).lifetime.end();
    running.remove().run();
    assertThat(begun).as("a cancelled read is passed over").containsExactly(0, 1, 3);
    while (!running.isEmpty()) {
      running.remove().run();
    }
    assertThat(begun).containsExactly(0, 1, 3, 4);
    assertThat(reads.running() + reads.waiting()).isZero();
    assertThat(memory.usedBytes()).isZero();
    assertThat(memory.hasWaiters()).isFalse();
  }

  @Test
  void oneSlowReadHoldsUpNoOtherInTheSmallestMember() {
    LargeReads reads = reads(new MemoryBudget(MemoryPlan.ofProcess(49 << 20, 12 << 20)));
    submit(reads, 0);
    submit(reads, 1);
    assertThat(begun).containsExactly(0, 1);
  }

  @Test
  void aWaitingRoomThatIsFullRefuses() {
    LargeReads reads = reads(new MemoryBudget(1));
    FakeRead last = submit(reads, 0);
    for (int i = 1; last.refusal == null; i++) {
      assertThat(i).isLessThan(100_000);
      last = submit(reads, i);
    }
    assertThat(last.refusal).isSameAs(MemoryBudget.refusal());
    assertThat(begun).containsExactly(0);
  }

  private final class FakeRead implements FairSlots.Job {
    private final int name;
    private final Lifetime lifetime = new Lifetime(null, 1);
    private @Nullable EtcdException refusal;

    FakeRead(int name) {
      this.name = name;
    }

    @Override
    public void begin(Runnable end) {
      begun.add(name);
      running.add(end);
    }
  }
}

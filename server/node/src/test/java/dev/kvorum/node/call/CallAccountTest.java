package dev.kvorum.node.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.request.MemoryBudget;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// What a call takes from the memory budget.
class CallAccountTest {
  private static final long LIMIT_BYTES = 75_000;

  private final MemoryBudget memory = new MemoryBudget(LIMIT_BYTES);

  private CallAccount call() {
    return new CallAccount(memory, 0);
  }

  @Test
  void aSmallCallCostsTheSameWhateverItSays() {
    CallAccount call = call();
    call.nextRequest();
    call.requestGrewTo(200);
    assertThat(call.chargeAnswer(400)).isTrue();
    assertThat(memory.usedBytes()).isEqualTo(CallAccount.CALL_BYTES);
    call.close();
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void aLargeRequestIsBookedAsItComesAndGivenBackOnce() {
    CallAccount call = call();
    call.nextRequest();
    call.requestGrewTo(10_000);
    call.requestGrewTo(20_000);
    call.requestGrewTo(20_000);
    assertThat(memory.usedBytes()).isEqualTo(CallAccount.CALL_BYTES + 40_000);
    call.close();
    call.close();
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void aCompressedRequestIsBookedAsWhatItInflatesTo() {
    CallAccount call = call();
    call.nextRequest();
    call.requestGrewTo(100);
    call.requestGrewTo(15_000);
    call.requestGrewTo(30_000);
    assertThat(memory.usedBytes()).isEqualTo(CallAccount.CALL_BYTES + 60_000);
    call.close();
  }

  @Test
  void theNextMessageOfAStreamTakesThePlaceOfTheLast() {
    CallAccount call = call();
    for (int i = 0; i < 10; i++) {
      call.nextRequest();
      call.requestGrewTo(20_000);
      assertThat(memory.usedBytes()).isEqualTo(CallAccount.CALL_BYTES + 40_000);
    }
    call.close();
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void aRequestWithoutRoomIsToldOfOnce() {
    CallAccount call = call();
    AtomicInteger told = new AtomicInteger();
    call.onExhausted(told::incrementAndGet);
    call.nextRequest();
    call.requestGrewTo(30_000);
    assertThat(told).hasValue(0);
    assertThat(call.requestGrewTo(40_000)).isFalse();
    assertThat(call.requestGrewTo(50_000)).isFalse();
    assertThat(told).hasValue(1);
    call.close();
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void aCallWithoutRoomIsToldOfAtOnce() {
    memory.force(LIMIT_BYTES);
    CallAccount call = call();
    AtomicInteger told = new AtomicInteger();
    call.onExhausted(told::incrementAndGet);
    assertThat(told).hasValue(1);
    call.close();
    assertThat(memory.usedBytes()).isEqualTo(LIMIT_BYTES);
  }

  @Test
  void whatIsChargedToACallThatHasEndedIsGivenBack() {
    CallAccount call = call();
    call.close();
    assertThat(call.chargeAnswer(50_000)).isFalse();
    assertThat(call.lifetime().tryCharge(10, false)).isFalse();
    assertThat(memory.usedBytes()).isZero();
  }
}

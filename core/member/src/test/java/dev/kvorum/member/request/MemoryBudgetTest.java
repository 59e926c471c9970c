package dev.kvorum.member.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.InvariantViolation;
import dev.kvorum.member.request.MemoryPlan.Part;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
  @Test
  void whatDoesNotFitTakesNothing() {
    MemoryBudget memory = new MemoryBudget(100);
    assertThat(memory.tryTake(60)).isTrue();
    assertThat(memory.tryTake(41)).isFalse();
    assertThat(memory.tryTake(40)).isTrue();
    assertThat(memory.usedBytes()).isEqualTo(100);
    assertThat(memory.refusals()).isEqualTo(1);
    memory.give(100);
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void answersLeaveRoomForRequests() {
    MemoryBudget memory = new MemoryBudget(100);
    assertThat(memory.tryTakeForAnswer(76)).isFalse();
    assertThat(memory.tryTakeForAnswer(75)).isTrue();
    assertThat(memory.hasRoomForAnswers()).isFalse();
    assertThat(memory.tryTake(25)).isTrue();
  }

  @Test
  void largeRequestsLeaveRoomForSmallOnes() {
    MemoryBudget memory = new MemoryBudget(160);
    assertThat(memory.tryTakeForLargeRequest(150)).isTrue();
    assertThat(memory.tryTakeForLargeRequest(1)).isFalse();
    assertThat(memory.tryTake(10)).isTrue();
  }

  @Test
  void aRequestThatCanNeverFitIsNoShortage() {
    MemoryBudget memory = new MemoryBudget(100);
    assertThat(memory.tryTake(101)).isFalse();
    assertThat(memory.shortages()).isZero();
    memory.force(50);
    assertThat(memory.tryTake(51)).isFalse();
    assertThat(memory.shortages()).isEqualTo(1);
  }

  @Test
  void whatAMemberKeepsForItselfIsAnEqualPart() {
    MemoryBudget memory = new MemoryBudget(300);
    memory.join();
    assertThat(memory.share(Part.REQUESTS)).isEqualTo(300);
    memory.join();
    memory.join();
    assertThat(memory.share(Part.REQUESTS)).isEqualTo(100);
    memory.leave();
    assertThat(memory.share(Part.REQUESTS)).isEqualTo(150);
  }

  @Test
  void givingBackMoreThanWasTakenIsOurBug() {
    assertThatThrownBy(() -> new MemoryBudget(100).give(1)).isInstanceOf(InvariantViolation.class);
  }

  @Test
  void theRefusalIsEtcdsWithItsDeclaredCode() {
    assertThat(MemoryBudget.refusal().code()).isEqualTo(GrpcCode.RESOURCE_EXHAUSTED);
    assertThat(MemoryBudget.refusal().text()).isEqualTo("etcdserver: too many requests");
  }
}

package dev.kvorum.member.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.SteppedClock;
import org.junit.jupiter.api.Test;

class BackgroundPaceTest {
  private final SteppedClock clock = new SteppedClock(0);
  private final BackgroundPace pace = new BackgroundPace(clock);

  @Test
  void aStepWithoutRequestsIsFollowedByNoPause() {
    pace.beginWait();
    pace.endWaits(1);
    BackgroundPace.Step step = pace.beginStep();
    clock.advance(7);
    assertThat(step.pauseNanos()).isZero();
  }

  @Test
  void aRequestInsideAStepCausesOnePauseOfItsLength() {
    BackgroundPace.Step step = pace.beginStep();
    pace.beginWait();
    pace.endWaits(1);
    clock.advance(7);
    assertThat(step.pauseNanos()).isEqualTo(7);
    assertThat(pace.beginStep().hasRequestWaited()).isFalse();
  }

  @Test
  void aRequestThatWaitsThroughSeveralStepsCountsInEach() {
    pace.beginWait();
    assertThat(pace.beginStep().hasRequestWaited()).isTrue();
    BackgroundPace.Step last = pace.beginStep();
    pace.endWaits(1);
    assertThat(last.hasRequestWaited()).isTrue();
  }
}

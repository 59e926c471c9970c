package dev.kvorum.inspect.times;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Clock;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterClockTest {
  private static final long TRUE_MILLIS = 1_800_000_000_000L;
  private static final long HOUR = 3_600_000;

  private long machineMillis = TRUE_MILLIS;

  /// The monotonic clock stays at 0, so an offset equals its reading.
  private ClusterClock start() {
    return new ClusterClock(
        new Clock() {
          @Override
          public long nanos() {
            return 0;
          }

          @Override
          public long wallMillis() {
            return machineMillis;
          }
        });
  }

  @Test
  void aStepOfOneMachineChangesNothingWhileAPeerAgreesWithTheOldTime() {
    ClusterClock clock = start();
    clock.adjust(List.of(TRUE_MILLIS));
    machineMillis += HOUR;
    assertThat(clock.hasMachineClockStepped()).isTrue();
    assertThat(clock.nowMillis()).isEqualTo(TRUE_MILLIS);

    assertThat(clock.adjust(List.of(TRUE_MILLIS, TRUE_MILLIS))).isZero();
    assertThat(clock.adjust(List.of(TRUE_MILLIS))).isZero();
    assertThat(clock.hasMachineClockStepped()).isFalse();
    assertThat(clock.doubtMillis()).isZero();
  }

  @Test
  void aStepOfMostMachinesOrOfTheOnlyOneIsFollowed() {
    ClusterClock clock = start();
    machineMillis += HOUR;
    assertThat(clock.adjust(List.of(TRUE_MILLIS, TRUE_MILLIS + HOUR - 40))).isEqualTo(HOUR);
    machineMillis -= HOUR;
    assertThat(clock.adjust(List.of())).isEqualTo(-HOUR);
  }

  @Test
  void aNewClockThatItsOnlyPeerContradictsIsInDoubt() {
    machineMillis += HOUR;
    ClusterClock clock = start();
    assertThat(clock.adjust(List.of(TRUE_MILLIS))).isZero();
    assertThat(clock.doubtMillis()).isEqualTo(-HOUR);

    assertThat(clock.adjust(List.of(TRUE_MILLIS, TRUE_MILLIS))).isEqualTo(-HOUR);
    assertThat(clock.doubtMillis()).isZero();
  }

  @Test
  void aMemberThatStartsWithAWrongClockTakesThatOfTheOthers() {
    machineMillis -= HOUR;
    ClusterClock clock = start();
    clock.adjust(List.of(TRUE_MILLIS, TRUE_MILLIS));

    assertThat(clock.nowMillis()).isEqualTo(TRUE_MILLIS);
  }
}

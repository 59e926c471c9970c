package dev.kvorum.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.kvorum.backup.format.Position;
import dev.kvorum.testing.Combinations;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClockCheckTest {
  private static final long SILENCE_MAX = 20;

  /// Each entry of `times` is the time of the next index.
  private static List<Position> log(List<Long> times) {
    return IntStream.range(0, times.size()).mapToObj(at -> new Position(at, 0, at, times.get(at))).toList();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "after the end of a backup whose clock was ahead, 0 10 9000 9010 30 40, 45,  revision 2 at",
    "shown before the clock was set back,             50 60 70 10 20,       65,  revision 4 at",
    "shown only after the clock was set back,         50 60 70 10 20,       15,  a clock was set back",
    "skipped by a jump forward,                       0 10 9000 9010,       500, earlier moment is revision 1"
  })
  void anUncertainTimeIsRefused(String description, String times, long asked, String error) {
    List<Position> log = log(Stream.of(times.split(" ", -1)).map(Long::valueOf).toList());

    assertThatIOException()
        .isThrownBy(() -> ClockCheck.requireCertain(log, asked, SILENCE_MAX))
        .withMessageContaining(error);
  }

  @Test
  void aTimeIsTakenIfItDividesTheLogAndTheClockHasShownIt() {
    for (List<Long> steps : Combinations.of(List.of(0L, 10L, 100L, -15L, -100L), 4)) {
      List<Long> times = new ArrayList<>(List.of(0L));
      steps.forEach(step -> times.add(times.getLast() + step));
      for (long asked = Collections.min(times); asked < Collections.max(times); asked += 5) {
        long millis = asked;
        int count = (int) times.stream().takeWhile(time -> time <= millis).count();
        boolean divides = times.stream().skip(count).allMatch(time -> time > millis);
        boolean isTaken = catchThrowable(() -> ClockCheck.requireCertain(log(times), millis, SILENCE_MAX)) == null;

        if (isTaken) {
          assertThat(divides).as("%d in %s", asked, times).isTrue();
          assertThat(times).anyMatch(time -> time <= millis && millis - time < SILENCE_MAX);
        } else {
          assertThat(divides && (times.contains(asked) || times.get(count) - times.get(count - 1) <= SILENCE_MAX))
              .as("%d in %s", asked, times)
              .isFalse();
        }
      }
    }
  }
}

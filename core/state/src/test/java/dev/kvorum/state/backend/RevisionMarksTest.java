package dev.kvorum.state.backend;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RevisionMarksTest {
  @Test
  void aShortHistoryHasOneMarkForEachRevision() {
    RevisionMarks marks = new RevisionMarks(100, 1_000);
    marks.mark(7);

    assertThat(new long[] {marks.next(0), marks.next(7), marks.next(8), marks.next(500)})
        .containsExactly(7, 7, 101, 500);
  }

  @Test
  void inALongHistoryAMarkCoversItsNeighbours() {
    long last = 1_000_000_000_000_000L;
    RevisionMarks marks = new RevisionMarks(last, 1_024);
    marks.mark(last / 2);

    assertThat(marks.next(0)).isBetween(last / 2 - last / 512, last / 2);
    assertThat(marks.next(last / 2)).isEqualTo(last / 2);
    assertThat(marks.next(last / 2 + last / 512)).isEqualTo(last + 1);
  }
}

package dev.kvorum.state.backend;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.state.keys.Revision;
import org.junit.jupiter.api.Test;

class RevisionMarksTest {
  private static Revision firstVisited(RevisionMarks marks, long main, int sub) {
    byte[] next = RevisionKey.encode(0, 0);
    return marks.skip(main, sub, next)
        ? new Revision(RevisionKey.main(next), RevisionKey.sub(next))
        : new Revision(main, sub);
  }

  @Test
  void aFewMarksAreExact() {
    RevisionMarks marks = new RevisionMarks(100, 1_000);
    marks.mark(9, 0);
    marks.mark(7, 3);

    assertThat(firstVisited(marks, 0, 0)).isEqualTo(new Revision(7, 3));
    assertThat(firstVisited(marks, 7, 3)).isEqualTo(new Revision(7, 3));
    assertThat(firstVisited(marks, 7, 4)).isEqualTo(new Revision(9, 0));
    assertThat(firstVisited(marks, 9, 1)).isEqualTo(new Revision(101, 0));
    assertThat(firstVisited(marks, 500, 2)).isEqualTo(new Revision(500, 2));
  }

  @Test
  void amongManyMarksEachCoversItsTransaction() {
    RevisionMarks marks = new RevisionMarks(100, 1_000);
    for (int main = 7; main < 20; main++) {
      marks.mark(main, 3);
    }

    assertThat(firstVisited(marks, 0, 0)).isEqualTo(new Revision(7, 0));
    assertThat(firstVisited(marks, 19, 4)).isEqualTo(new Revision(19, 4));
    assertThat(firstVisited(marks, 20, 0)).isEqualTo(new Revision(101, 0));
  }

  @Test
  void theRecordsOfAHugeTransactionAreNotTakenForThoseOfTheNext() {
    RevisionMarks marks = new RevisionMarks(100, 1_000);
    marks.mark(8, 0);
    assertThat(firstVisited(marks, 7, 3_000_000)).isEqualTo(new Revision(8, 0));

    marks = new RevisionMarks(100, 1_000);
    marks.mark(7, 3_000_000);
    assertThat(firstVisited(marks, 7, 3_000_000)).isEqualTo(new Revision(7, 3_000_000));
  }

  @Test
  void inALongHistoryAMarkCoversItsNeighbours() {
    long last = 1_000_000_000_000_000L;
    RevisionMarks marks = new RevisionMarks(last, 1_024);
    marks.mark(last / 2, 0);

    assertThat(firstVisited(marks, 0, 0).main()).isBetween(last / 2 - last / 512, last / 2);
    assertThat(firstVisited(marks, last / 2, 0).main()).isEqualTo(last / 2);
    assertThat(firstVisited(marks, last / 2 + last / 512, 0).main()).isEqualTo(last + 1);
  }
}

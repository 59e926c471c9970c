package dev.kvorum.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.backup.NamedObjects;
import dev.kvorum.backup.format.ObjectName;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestorePlanTest {
  private final NamedObjects objects = new NamedObjects();
  private final ObjectName snapshot;
  private final ObjectName upTo10;

  RestorePlanTest() throws IOException {
    ObjectName first = objects.first();
    snapshot = objects.snapshot(first);
    upTo10 = objects.log(first, 10, 1_000);
  }

  @Test
  void theSegmentsOfAnOldLeaderAreLeftOutButItsSnapshotIsUsed() throws IOException {
    ObjectName upTo20 = objects.log(upTo10, 20, 2_000);
    ObjectName upTo30 = objects.log(upTo20, 30, 3_000);
    ObjectName stale = objects.log(objects.log(upTo10, 20, 2_000), 25, 2_500);
    ObjectName staleSnapshot = objects.snapshot(stale);

    assertThat(plan(new Moment.Latest()))
        .containsExactly(
            new Chain(staleSnapshot, List.of(upTo30)), new Chain(snapshot, List.of(upTo10, upTo20, upTo30)));
  }

  @Test
  void aGapIsNamedWithTheMomentsOnBothSides() throws IOException {
    ObjectName gap = objects.after(upTo10, ObjectName.Kind.GAP, 50, 5_000);
    assertThatThrownBy(() -> plan(new Moment.Latest())).hasMessageContainingAll(gap.toString(), "is revision 10 at");
    ObjectName next = objects.snapshot(gap);

    assertThat(plan(new Moment.Latest())).containsExactly(new Chain(next, List.of()));
    for (Moment inGap : List.of(new Moment.AtRevision(11), new Moment.AtTime(4_999))) {
      assertThatThrownBy(() -> plan(inGap))
          .hasMessageContainingAll("records a gap", "earlier moment is revision 10", "later moment is revision 50");
    }
  }

  @Test
  void aTimeThatAClockHasShownTwiceIsRefused() throws IOException {
    ObjectName setBack = objects.log(objects.log(upTo10, 20, 5_000), 30, 2_000);
    objects.log(setBack, 40, 9_000);

    assertThatThrownBy(() -> plan(new Moment.AtTime(3_000))).hasMessageContainingAll("was set back", "[20, 40]");
    assertThat(plan(new Moment.AtTime(1_500)).getFirst().end().revision()).isEqualTo(20);
    assertThat(plan(new Moment.AtTime(6_000)).getFirst().end().revision()).isEqualTo(40);
    assertThat(plan(new Moment.AtRevision(25)).getFirst().segments().getLast()).isEqualTo(setBack);
  }

  private List<Chain> plan(Moment moment) throws IOException {
    return RestorePlan.chainsTo(moment, Catalog.read(objects.history()));
  }
}

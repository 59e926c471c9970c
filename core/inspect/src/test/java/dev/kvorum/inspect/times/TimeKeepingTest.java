package dev.kvorum.inspect.times;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.inspectpb.RevisionTime;
import dev.kvorum.inspect.times.RevisionTimes.Bounds;
import dev.kvorum.testing.SeededTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TimeKeepingTest {
  private static final long START = 1_800_000_000_000L;

  /// A member that has found `revision` at [#START].
  private static TimeKeeping startedAt(long revision) {
    TimeKeeping keeping = new TimeKeeping(SpanList.EMPTY, START);
    keeping.confirmed(revision, START, START);
    return keeping;
  }

  /// The bounds of a revision in milliseconds after [#START]; empty if it has none.
  private static List<Long> shown(TimeKeeping keeping, long revision) {
    return keeping.timesUpTo(revision).timeOf(revision).stream()
        .flatMap(time -> List.of(time.getEarliestMillis() - START, time.getLatestMillis() - START).stream())
        .toList();
  }

  @Test
  void aLoneChangeHasItsExactTimeAndRevisionsFromBeforeTheFirstStartHaveNone() {
    TimeKeeping keeping = startedAt(7);
    keeping.confirmed(7, START + 1_000, START + 1_001);
    keeping.reached(8, START + 1_400);

    assertThat(shown(keeping, 7)).isEmpty();
    assertThat(shown(keeping, 8)).containsExactly(1_400L, 1_400L);
    assertThat(keeping.timesUpTo(8).revisionAt(START - 1)).isEqualTo(new Bounds(1, 7));
    assertThat(keeping.timesUpTo(8).revisionAt(START + 1_399)).isEqualTo(new Bounds(7, 7));
    assertThat(keeping.timesUpTo(8).revisionAt(START + 1_400)).isEqualTo(new Bounds(8, 8));
  }

  @Test
  void aMemberThatWasAwayShowsARangeUntilAPeerKnowsBetter() {
    TimeKeeping away = startedAt(1);
    TimeKeeping peer = startedAt(1);
    for (long second = 1; second <= 3; second++) {
      peer.confirmed(second, START + 10_000 * second, START + 10_000 * second);
      peer.reached(second + 1, START + 10_000 * second + 500);
    }
    away.reached(4, START + 50_000);
    assertThat(shown(away, 3)).containsExactly(0L, 50_000L);
    assertThat(away.timesUpTo(4).revisionAt(START + 25_000)).isEqualTo(new Bounds(1, 4));

    away.narrowBy(peer.spans().from(3));
    assertThat(shown(away, 2)).containsExactly(0L, 50_000L);
    assertThat(shown(away, 3)).containsExactly(20_500L, 20_500L);
    assertThat(away.timesUpTo(4).revisionAt(START + 35_000)).isEqualTo(new Bounds(4, 4));
  }

  @Test
  void thePeersTimesDoNotCountIfTheyContradictTheOwnBounds() {
    TimeKeeping keeping = startedAt(1);
    keeping.reached(2, START + 50_000);
    keeping.narrowBy(SpanList.EMPTY.plus(new Span(2, START + 60_000, START + 60_100)));

    assertThat(shown(keeping, 2)).containsExactly(0L, 50_000L);
  }

  @Test
  void aStepOfTheClockWidensTheTimesSinceThePreviousStep() {
    TimeKeeping keeping = startedAt(1);
    keeping.reached(2, START + 100);
    keeping.clockStepped(3_600_000);
    keeping.confirmed(2, START + 3_601_000, START + 3_601_000);
    keeping.reached(3, START + 3_601_200);
    keeping.clockStepped(-3_600_000);

    assertThat(shown(keeping, 2)).containsExactly(0L, 3_600_100L);
    assertThat(shown(keeping, 3)).containsExactly(1_000L, 3_601_200L);
  }

  @Test
  void timesHoldByBothClocksWhileOneIsInDoubt() {
    TimeKeeping keeping = startedAt(1);
    keeping.reached(2, START + 100);
    keeping.doubt(-60_000);
    keeping.confirmed(2, START + 1_000, START + 1_000);
    keeping.doubt(-60_001);
    keeping.reached(3, START + 1_200);

    assertThat(shown(keeping, 2)).containsExactly(-60_000L, 100L);
    assertThat(shown(keeping, 3)).containsExactly(-59_001L, 1_200L);
  }

  @Test
  void revisionsThatTheClusterHasLostDoNotKeepTheirTimes() {
    TimeKeeping first = startedAt(1);
    first.reached(2, START + 100);
    first.confirmed(2, START + 1_000, START + 1_000);
    first.reached(3, START + 1_500);
    TimeKeeping second = new TimeKeeping(first.spans(), START + 90_000);
    second.confirmed(2, START + 90_000, START + 90_000);
    second.reached(3, START + 90_300);

    assertThat(shown(second, 2)).containsExactly(100L, 100L);
    assertThat(shown(second, 3)).containsExactly(90_300L, 90_300L);
  }

  /// The member applies late, pauses, restarts without its newest spans, and merges the spans of a current peer.
  @SeededTest
  void eachTimeIsWithinTwoSecondsOrInItsRange(long seed) {
    Random random = new Random(seed);
    List<Long> committed = new ArrayList<>(List.of(0L, 0L));
    TimeKeeping member = startedAt(1);
    TimeKeeping peer = startedAt(1);
    long awayUntil = 0;
    for (long now = START + 100; now < START + 3_600_000; now += 100) {
      if (random.nextInt(5) == 0) {
        committed.add(now);
        peer.reached(committed.size() - 1L, now);
      }
      long revision = committed.size() - 1L;
      if (random.nextInt(600) == 0) {
        awayUntil = now + random.nextInt(30_000);
        member = random.nextBoolean() ? member : new TimeKeeping(member.spans().upTo(revision - 9), now);
      }
      if (now >= awayUntil) {
        member.reached(revision, now);
      }
      if (now % 1_000 == 0) {
        peer.confirmed(revision, now, now);
        if (now >= awayUntil) {
          member.confirmed(revision, now - random.nextLong(3) * random.nextLong(1_000), now);
        }
      }
      if (random.nextInt(3_000) == 0) {
        member.narrowBy(peer.spans().from(revision - 50).thinnedTo(20));
      }
    }
    RevisionTimes times = member.timesUpTo(member.spans().lastRevision());
    int precise = 0;
    for (int revision = 2; revision <= member.spans().lastRevision(); revision++) {
      RevisionTime time = times.timeOf(revision).orElseThrow();
      long slack = time.getEarliestMillis() == time.getLatestMillis() ? Span.PRECISION_MILLIS : 0;
      assertThat(committed.get(revision)).isBetween(time.getEarliestMillis() - slack, time.getLatestMillis());
      precise += slack > 0 ? 1 : 0;
    }
    assertThat(precise).isBetween(committed.size() / 3, committed.size() - 100);
  }
}

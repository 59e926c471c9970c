package dev.kvorum.member.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.SteppedClock;
import dev.kvorum.member.apply.CommitTime;
import dev.kvorum.member.request.RequestTrace;
import dev.kvorum.raft.Entry;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// The phases of a write, as the Raft loop marks them.
class AppendTimesTest {
  private final SteppedClock clock = new SteppedClock(0);
  private final AppendTimes appends = new AppendTimes(clock);
  private final RequestTrace trace = new RequestTrace();

  private static List<Entry> entries(long first, long last) {
    return LongStream.rangeClosed(first, last).mapToObj(index -> Entry.normal(1, index, Bytes.EMPTY)).toList();
  }

  private void append(long first, long last, long nanos) {
    appends.begun();
    clock.advance(nanos);
    appends.durable(entries(first, last));
  }

  private void propose() {
    trace.start(clock);
    trace.enter(RequestTrace.Phase.QUEUE);
    clock.advance(1);
    trace.enter(RequestTrace.Phase.COMMIT);
  }

  @Test
  void laterAppendsAreNotBlamedForASlowQuorum() {
    propose();
    append(1, 1, 20);
    append(2, 2, 300);
    CommitTime time = appends.committed(entries(1, 1));
    clock.advance(4_000);
    trace.committed(time.atNanos(), time.walNanos());

    assertThat(trace.end(clock.nanos(), 999)).isEqualTo(new RequestTrace.Times(1, 20, 300, 4_000));
  }

  @Test
  void aWriteThatTimesOutOnAHungDiskHasWaitedForTheLog() {
    appends.begun();
    propose();
    clock.advance(500);

    assertThat(trace.end(clock.nanos(), appends.pendingNanos())).isEqualTo(new RequestTrace.Times(1, 500, 0, 0));
  }

  @Test
  void anAppendCountsUntilItsEntriesAreCommittedOrReplaced() {
    append(1, 2, 50);
    append(3, 9, 900);
    append(3, 3, 7);

    assertThat(LongStream.of(1, 2, 3).map(index -> appends.committed(entries(index, index)).walNanos()))
        .containsExactly(50L, 50L, 7L);
  }
}

package dev.kvorum.inspect.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.inspectpb.PeerSample;
import dev.kvorum.api.inspectpb.PeerTimeline;
import dev.kvorum.api.inspectpb.Sample;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.metrics.Histogram;
import java.util.List;
import org.junit.jupiter.api.Test;

class TimelinesTest {
  private static final Latencies TEN_QUICK = new Latencies(new long[] {10}, 500_000);

  private static PeerTimeline timeline(long nowMillis, long... times) {
    PeerTimeline.Builder timeline = PeerTimeline.newBuilder().setNowMillis(nowMillis);
    for (long time : times) {
      timeline.addSamples(
          PeerSample.newBuilder().setTimeMillis(time).setIntervalMillis(5_000).setReads(TEN_QUICK.toMessage()));
    }
    return timeline.build();
  }

  @Test
  void membersWithDifferentClocksAreAddedUp() {
    var timelines = List.of(timeline(11_000, 5_000, 10_000), timeline(71_300, 65_000, 70_000));
    assertThat(Timelines.merge(timelines, 11_000, 0)).map(Sample::getReads).containsExactly(20L, 20L);
    assertThat(Timelines.merge(timelines, 11_000, 5_000)).map(Sample::getTimeMillis).containsExactly(10_000L);
  }

  @Test
  void aSampleWaitsForALateMemberButNotForAStuckOne() {
    assertThat(Timelines.merge(List.of(timeline(10_001, 5_000, 10_000), timeline(10_001, 5_000)), 10_001, 0))
        .hasSize(1);
    assertThat(Timelines.merge(List.of(timeline(15_001, 10_000, 15_000), timeline(15_001, 5_000)), 15_001, 0))
        .hasSize(3);
  }

  @Test
  void quantilesBelowTheFirstBoundFollowTheMean() {
    assertThat(TEN_QUICK.quantileNanos(0.5)).isEqualTo(50_000);
    assertThat(new Latencies(new long[] {0, 0, 10}, 30_000_000).quantileNanos(0.5)).isEqualTo(3_000_000);
    assertThat(Latencies.NONE.quantileNanos(0.99)).isZero();
  }

  @Test
  void theBucketsAreThoseOfTheMetrics() {
    EtcdMetrics metrics = new EtcdMetrics();
    for (Histogram histogram : List.of(metrics.walSyncDuration, metrics.requestDuration.labels("Put", "true"))) {
      List.of(0.031, 0.033, 100.0).forEach(histogram::observe);
      assertThat(Latencies.of(histogram).countAbove(32)).isEqualTo(2);
    }
  }
}

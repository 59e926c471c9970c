package dev.kvorum.inspect.diagnosis;

import dev.kvorum.api.inspectpb.PeerSample;
import dev.kvorum.api.inspectpb.PeerTimeline;
import dev.kvorum.api.inspectpb.Sample;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Turns a member's readings into samples, and adds up the samples of several members.
final class Timelines {
  private static final long INTERVAL_MILLIS = Sampler.INTERVAL_MILLIS;

  private Timelines() {}

  static PeerTimeline of(List<Reading> readings, long nowMillis) {
    PeerTimeline.Builder timeline = PeerTimeline.newBuilder().setNowMillis(nowMillis);
    for (int i = 1; i < readings.size(); i++) {
      Reading from = readings.get(i - 1);
      Reading to = readings.get(i);
      timeline.addSamples(
          PeerSample.newBuilder()
              .setTimeMillis(Sampler.nearestSlot(to.timeMillis()))
              .setIntervalMillis(TimeUnit.NANOSECONDS.toMillis(to.nanos() - from.nanos()))
              .setReads(to.reads().since(from.reads()).toMessage())
              .setWrites(to.writes().since(from.writes()).toMessage())
              .setDbBytes(to.size().bytes())
              .setDbBytesInUse(to.size().inUseBytes())
              .setKeys(to.keys()));
    }
    return timeline.build();
  }

  /// Holds a sample back while a member is about to add to it, because a client asks for each sample only once.
  ///
  /// @param nowMillis when the members were asked
  static List<Sample> merge(Collection<PeerTimeline> timelines, long nowMillis, long afterMillis) {
    NavigableMap<Long, List<PeerSample>> slots = new TreeMap<>();
    long completeMillis = Long.MAX_VALUE;
    for (PeerTimeline timeline : timelines) {
      long skewMillis = Sampler.nearestSlot(timeline.getNowMillis() - nowMillis);
      long slot = Long.MIN_VALUE;
      for (PeerSample sample : timeline.getSamplesList()) {
        slot = sample.getTimeMillis() - skewMillis;
        slots.computeIfAbsent(slot, absent -> new ArrayList<>()).add(sample);
      }
      if (slot > nowMillis - 2 * INTERVAL_MILLIS) {
        completeMillis = Math.min(completeMillis, slot);
      }
    }
    long fromMillis = Math.max(afterMillis, nowMillis - Sampler.SAMPLES_MAX * INTERVAL_MILLIS);
    return slots.headMap(completeMillis, true).entrySet().stream()
        .filter(slot -> slot.getKey() > fromMillis)
        .map(slot -> sum(slot.getKey(), slot.getValue()))
        .toList();
  }

  private static Sample sum(long timeMillis, List<PeerSample> samples) {
    Sample.Builder sum = Sample.newBuilder().setTimeMillis(timeMillis).setIntervalMillis(INTERVAL_MILLIS);
    Latencies reads = Latencies.NONE;
    Latencies writes = Latencies.NONE;
    for (PeerSample sample : samples) {
      Latencies moreReads = Latencies.of(sample.getReads());
      Latencies moreWrites = Latencies.of(sample.getWrites());
      reads = reads.plus(moreReads);
      writes = writes.plus(moreWrites);
      // A late sample covers several intervals, and must not look like a peak.
      long intervals = Math.max(1, sample.getIntervalMillis() / INTERVAL_MILLIS);
      sum.setReads(sum.getReads() + Math.ceilDiv(moreReads.count(), intervals))
          .setWrites(sum.getWrites() + Math.ceilDiv(moreWrites.count(), intervals))
          .setDbBytes(Math.max(sum.getDbBytes(), sample.getDbBytes()))
          .setDbBytesInUse(Math.max(sum.getDbBytesInUse(), sample.getDbBytesInUse()))
          .setKeys(Math.max(sum.getKeys(), sample.getKeys()));
    }
    return sum.setReadP50Nanos(reads.quantileNanos(0.5))
        .setReadP99Nanos(reads.quantileNanos(0.99))
        .setWriteP50Nanos(writes.quantileNanos(0.5))
        .setWriteP99Nanos(writes.quantileNanos(0.99))
        .build();
  }
}

package dev.kvorum.inspect.diagnosis;

import dev.kvorum.env.Clock;
import dev.kvorum.env.Disk;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.request.Resource;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Reads the member's metrics every five seconds on the apply loop. A reading waits for nothing, and its cost does not
/// depend on the number of keys. Other threads may call all methods.
final class Sampler {
  static final long INTERVAL_MILLIS = 5_000;
  static final int SAMPLES_MAX = 180;
  private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final List<String> READS = List.of("Range", "ReadonlyTxn");
  private static final List<String> WRITES = List.of("Put", "DeleteRange", "Txn");

  private final MemberView local;
  private final Clock clock;
  private final @Nullable EtcdMetrics metrics;
  private final long originMillis;
  private volatile List<Reading> readings = List.of();
  private volatile GrowthForecast forecast = GrowthForecast.EMPTY;
  private volatile long freeDiskBytes = Long.MAX_VALUE;
  private long minuteEndNanos;
  private long lowBytes = Long.MAX_VALUE;
  private long highBytes;

  Sampler(MemberView local) {
    this.local = local;
    this.clock = local.world().clock();
    this.metrics = local.meters().metrics();
    this.originMillis = clock.wallMillis() - TimeUnit.NANOSECONDS.toMillis(clock.nanos());
    this.minuteEndNanos = clock.nanos() + MINUTE_NANOS;
  }

  /// A member without metrics takes no samples.
  void start() {
    if (metrics != null) {
      local.loop().execute(this::sample);
    }
  }

  /// The wall time of the start plus the monotonic time since, so that a step of the wall clock moves no sample.
  long nowMillis() {
    return originMillis + TimeUnit.NANOSECONDS.toMillis(clock.nanos());
  }

  /// The oldest first.
  List<Reading> readings() {
    return readings;
  }

  GrowthForecast forecast() {
    return forecast;
  }

  private void sample() {
    Reading now = read();
    List<Reading> kept = new ArrayList<>(readings.subList(readings.size() > SAMPLES_MAX ? 1 : 0, readings.size()));
    kept.add(now);
    readings = kept;
    recordSize(now);
    local.storage().diskLoop().execute(this::measureDisk);
    // All members sample at the same times of the day, so that their samples can be added.
    long delayMillis = nearestSlot(now.timeMillis()) + INTERVAL_MILLIS - now.timeMillis();
    local.loop().schedule(TimeUnit.MILLISECONDS.toNanos(delayMillis), this::sample);
  }

  /// On the disk loop, because the file system can make the call wait.
  private void measureDisk() {
    Disk disk = local.world().disk();
    List<Path> directories = List.of(local.config().snapDir(), local.config().walDir());
    freeDiskBytes = directories.stream().filter(disk::exists).mapToLong(disk::freeBytes).min().orElse(Long.MAX_VALUE);
  }

  /// On the fuller of the file systems of the database and the WAL, at the last reading.
  long freeDiskBytes() {
    return freeDiskBytes;
  }

  static long nearestSlot(long millis) {
    return Math.floorDiv(millis + INTERVAL_MILLIS / 2, INTERVAL_MILLIS) * INTERVAL_MILLIS;
  }

  private void recordSize(Reading now) {
    lowBytes = Math.min(lowBytes, now.size().liveBytes());
    highBytes = Math.max(highBytes, now.size().liveBytes());
    long lateNanos = now.nanos() - minuteEndNanos;
    if (lateNanos >= 0) {
      boolean hasGap = lateNanos >= MINUTE_NANOS;
      forecast = hasGap ? GrowthForecast.EMPTY : forecast.withMinute(lowBytes, highBytes);
      minuteEndNanos = (hasGap ? now.nanos() : minuteEndNanos) + MINUTE_NANOS;
      lowBytes = Long.MAX_VALUE;
      highBytes = 0;
    }
  }

  /// @throws IllegalStateException if the member has stopped
  Reading read() {
    List<Reading> earlier = readings;
    Reading last = earlier.isEmpty() ? null : earlier.getLast();
    long commitIndex = local.raft().committed();
    long nanos = clock.nanos();
    long snapshots = metrics == null ? 0 : Arrays.stream(metrics.backendSnapshotDuration.counts()).sum();
    int removed = local.state().membership().removedIds().size();
    try (KvView view = local.state().view()) {
      long compacted = Math.max(0, view.compactRevision());
      return new Reading(
          nanos, nowMillis(), requests(READS), requests(WRITES),
          metrics == null ? Latencies.NONE : Latencies.of(metrics.walSyncDuration), local.state().backendSize(),
          view.count(KeyRange.all(), 0), commitIndex, view.currentRevision(), compacted,
          last != null && last.compactRevision() == compacted ? last.compactedAtNanos() : nanos, snapshots,
          last != null && last.snapshots() == snapshots ? last.snapshotAtNanos() : nanos, removed,
          last != null && last.removedMembers() == removed ? last.removedAtNanos() : nanos,
          metrics == null ? 0 : Math.max(0, (long) metrics.leaderChangesSeen.value() - 1), memoryRefusals(),
          local.peers().links());
    }
  }

  /// Without the refusals of clients that had their share, because the budget was not full then.
  private long memoryRefusals() {
    long all = local.memory().refusals(); // first, so that a refusal in between does not count
    return all - local.clients().fairness().delays().totals(Resource.MEMORY).refused();
  }

  private Latencies requests(List<String> types) {
    List<Latencies> series = new ArrayList<>();
    if (metrics != null) {
      metrics.requestDuration.forEach(
          (labels, histogram) -> {
            if (types.contains(labels.getFirst())) {
              series.add(Latencies.of(histogram));
            }
          });
    }
    return series.stream().reduce(Latencies.NONE, Latencies::plus);
  }
}

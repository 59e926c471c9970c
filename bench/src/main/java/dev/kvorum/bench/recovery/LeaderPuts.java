package dev.kvorum.bench.recovery;

import dev.kvorum.bench.load.Batch;
import dev.kvorum.bench.load.Keys;
import dev.kvorum.bench.load.Load;
import dev.kvorum.bench.load.SteadyPuts;
import dev.kvorum.bench.load.Tally;
import dev.kvorum.bench.load.Template;
import dev.kvorum.bench.measure.MeasuredCluster;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;

/// The puts of the [Healing] and [Backup] benchmarks. They go to the leader.
final class LeaderPuts {
  static final int BURST_PUTS = 30_000;

  /// Longer than the commit interval of the backend.
  static final long COMMIT_MILLIS = 150;

  private static final int VALUE_BYTES = 256;
  private static final int UPDATED_KEYS = 10_000;
  private static final long BURST_SECONDS_MAX = 120;

  record Speed(double perSecond, double p50Millis, double p99Millis) {}

  private LeaderPuts() {}

  /// Starts the members, and writes new keys until the database has at least this size.
  static void startAndFill(MeasuredCluster cluster, List<String> flags, int megabytes)
      throws IOException, InterruptedException {
    cluster.nodes().forEach(member -> member.addFlags(flags));
    cluster.start();
    fill(cluster, Template.put(Keys.REGISTRY, VALUE_BYTES), megabytes);
  }

  /// @return the number of keys
  static int fill(MeasuredCluster cluster, Template put, int megabytes) throws IOException, InterruptedException {
    int keys = 0;
    for (; cluster.leader().requireStatus().getDbSizeInUse() < megabytes * 1e6; keys += BURST_PUTS) {
      int first = keys;
      burst(cluster, put, BURST_PUTS, index -> first + index);
    }
    return keys;
  }

  /// @return the number of puts
  static long burst(MeasuredCluster cluster) throws IOException, InterruptedException {
    burst(cluster, Template.put(Keys.REGISTRY, VALUE_BYTES), BURST_PUTS, index -> index);
    return BURST_PUTS;
  }

  /// Sends the puts as 100x10, and gives the backend time to write the last ones.
  static void burst(MeasuredCluster cluster, Template put, int count, IntUnaryOperator keys)
      throws IOException, InterruptedException {
    Batch.run(
        cluster.endpoint(),
        100,
        10,
        count,
        BURST_SECONDS_MAX * Math.ceilDiv(count, BURST_PUTS),
        index -> put.setKey(keys.applyAsInt(index)));
    Thread.sleep(COMMIT_MILLIS);
  }

  static SteadyPuts steady(MeasuredCluster cluster, int perSecond) throws IOException {
    return steady(cluster, Template.put(Keys.REGISTRY, VALUE_BYTES), perSecond);
  }

  private static SteadyPuts steady(MeasuredCluster cluster, Template put, int perSecond) throws IOException {
    return new SteadyPuts(cluster.endpoint(), 10, perSecond, put, random -> random.nextInt(UPDATED_KEYS));
  }

  /// @return the number of answered puts
  static long steadySecond(MeasuredCluster cluster, int perSecond) throws IOException, InterruptedException {
    return Math.round(steadyFor(1, cluster, Template.put(Keys.REGISTRY, VALUE_BYTES), perSecond).perSecond());
  }

  static Speed steadyFor(int seconds, MeasuredCluster cluster, Template put, int perSecond)
      throws IOException, InterruptedException {
    try (SteadyPuts puts = steady(cluster, put, perSecond)) {
      Tally tally = puts.count();
      TimeUnit.SECONDS.sleep(seconds);
      puts.requireSuccess(tally);
      return new Speed((double) tally.answered() / seconds, tally.millisAt(50), tally.millisAt(99));
    }
  }

  static Speed saturatedFor(int seconds, MeasuredCluster cluster, Template put) throws IOException {
    Tally tally = new Load(VALUE_BYTES, UPDATED_KEYS).burst(cluster.endpoint(), put, TimeUnit.SECONDS.toNanos(seconds));
    return new Speed((double) tally.answered() / seconds, tally.millisAt(50), tally.millisAt(99));
  }
}

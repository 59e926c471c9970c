package dev.kvorum.bench.recovery;

import com.google.protobuf.ByteString;
import dev.kvorum.bench.load.KeyScan;
import dev.kvorum.bench.load.Keys;
import dev.kvorum.bench.load.SteadyPuts;
import dev.kvorum.bench.load.Tally;
import dev.kvorum.bench.load.Template;
import dev.kvorum.bench.measure.Figures;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.bench.measure.ToolRun;
import java.io.IOException;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;

/// Kills all three members under steady puts, and measures the age of the oldest acknowledged put that a restore lacks.
record BackupLoss(Backup options) {
  private static final int TARGET_SECONDS = 5;

  /// The default of `--backup-interval`.
  private static final int INTERVAL_MILLIS = 2_000;

  /// Longer than the target, so that a backup without any put misses the target.
  private static final int LOAD_MILLIS_MIN = 6_000;

  /// @return whether every kill has met the target
  boolean run() throws IOException, InterruptedException {
    double[] seconds = new double[options.kills()];
    SplittableRandom random = new SplittableRandom();
    for (int kill = 0; kill < seconds.length; kill++) {
      double phase = (kill + random.nextDouble()) / seconds.length;
      seconds[kill] = lostSeconds(LOAD_MILLIS_MIN + (long) (phase * INTERVAL_MILLIS));
    }
    return Figures.printLongest("the loss of all members loses the writes of", seconds, TARGET_SECONDS);
  }

  private double lostSeconds(long loadMillis) throws IOException, InterruptedException {
    Template put = options.put(options.values().getFirst());
    try (MeasuredCluster cluster = options.sides().cluster("loss", 3);
        MeasuredCluster restored = options.sides().cluster("restored", 1)) {
      BackupDirectory backup = new BackupDirectory(restored.directory(), options);
      backup.start(cluster);
      Map<ByteString, Long> answeredNanos = new ConcurrentHashMap<>();
      IntConsumer answered = key -> answeredNanos.put(Keys.REGISTRY.key(key), System.nanoTime());
      AtomicInteger next = new AtomicInteger();
      long killedNanos;
      try (SteadyPuts puts =
          new SteadyPuts(cluster.endpoint(), 10, options.rate(), put, _ -> next.getAndIncrement(), answered)) {
        Tally tally = puts.count();
        Thread.sleep(loadMillis);
        puts.requireSuccess(tally);
        killedNanos = cluster.kill();
      }
      int acknowledged = answeredNanos.size();
      ToolRun.of(options.etcdutl(), backup.restoreArguments(restored), restored.directory(), null);
      restored.start();
      KeyScan.forEach(restored.endpoint(), each -> answeredNanos.remove(each.getKey()));
      if (answeredNanos.size() == acknowledged) {
        throw new IOException("the restore has none of " + acknowledged + " acknowledged puts");
      }
      double seconds = answeredNanos.values().stream().mapToLong(at -> killedNanos - at).reduce(0, Math::max) / 1e9;
      System.out.printf(
          "  killed after %,d ms: %,d of %,d acknowledged puts lost, %.2f s%n",
          loadMillis, answeredNanos.size(), acknowledged, seconds);
      return seconds;
    }
  }
}

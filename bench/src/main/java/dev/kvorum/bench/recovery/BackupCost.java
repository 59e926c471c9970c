package dev.kvorum.bench.recovery;

import dev.kvorum.bench.load.Template;
import dev.kvorum.bench.load.Values;
import dev.kvorum.bench.measure.Cell;
import dev.kvorum.bench.measure.CpuClock;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.testing.Arguments;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Compares puts on three members with and without a backup. Two clusters take turns, as in [ChecksumRounds].
final class BackupCost {
  private static final double TARGET = 1.10;

  private record Turn(double cpuMicrosPerPut, LeaderPuts.Speed speed) {}

  /// One load, and its turns in all rounds.
  private record Series(String name, Template put, boolean isSaturated, List<Turn> on, List<Turn> off) {
    Series(String name, Template put, boolean isSaturated) {
      this(name, put, isSaturated, new ArrayList<>(), new ArrayList<>());
    }

    CostRatios ratios() {
      CostRatios ratios = new CostRatios(TARGET);
      for (int i = 0; i < on.size(); i++) {
        ratios.add(on.get(i).cpuMicrosPerPut(), off.get(i).cpuMicrosPerPut());
      }
      return ratios;
    }

    String medians(String format, ToDoubleFunction<LeaderPuts.Speed> figure) {
      double with = Cell.median(on.stream().map(Turn::speed).mapToDouble(figure).toArray());
      double without = Cell.median(off.stream().map(Turn::speed).mapToDouble(figure).toArray());
      return (format + " / " + format + " = %.2f").formatted(with, without, with / without);
    }
  }

  private final Backup options;
  private final List<Series> all = new ArrayList<>();

  /// How long the last turn with a backup has waited for its upload. A turn without a backup is idle for as long.
  private long uploadWaitNanos;

  BackupCost(Backup options) {
    this.options = options;
    for (boolean isSaturated : List.of(false, true)) {
      String load = isSaturated ? "100x10" : "%,d puts/s".formatted(options.rate());
      for (Values values : options.values()) {
        all.add(new Series(load + ", " + Arguments.word(values), options.put(values), isSaturated));
      }
    }
  }

  /// @return whether all loads have met the target
  boolean run() throws IOException, InterruptedException {
    for (int round = 0; round < options.rounds(); round++) {
      try (MeasuredCluster on = options.sides().cluster("backup", 3);
          MeasuredCluster off = options.sides().cluster("off", 3)) {
        BackupDirectory backup = new BackupDirectory(on.directory(), options);
        backup.start(on);
        off.start();
        compare(on, backup, off);
        BackupDirectory.requireNoGap(on);
      }
    }
    System.out.println("\n" + CostRatios.header("backup", TARGET));
    all.forEach(series -> System.out.println(series.ratios().row(series.name())));
    System.out.println("\n| load | puts/s, backup / off | p50, ms | p99, ms |\n|---|---|---|---|");
    for (Series series : all) {
      System.out.printf(
          "| %s | %s | %s | %s |%n",
          series.name(), series.medians("%,.0f", LeaderPuts.Speed::perSecond),
          series.medians("%.2f", LeaderPuts.Speed::p50Millis), series.medians("%.2f", LeaderPuts.Speed::p99Millis));
    }
    return all.stream().allMatch(series -> series.ratios().meetsTarget());
  }

  private void compare(MeasuredCluster on, BackupDirectory backup, MeasuredCluster off)
      throws IOException, InterruptedException {
    for (int i = 0; i < options.warmUpTurns(); i++) {
      for (Series series : List.of(all.getLast(), all.getFirst())) {
        turn(series, on, backup);
        turn(series, off, null);
      }
    }
    for (Series series : all) {
      System.out.printf("  %s, CPU-us/put, backup/off:", series.name());
      for (int i = 0; i < options.turns(); i++) {
        if (i % 2 == 0) {
          series.on().add(turn(series, on, backup));
          series.off().add(turn(series, off, null));
        } else {
          series.off().add(turn(series, off, null));
          series.on().add(turn(series, on, backup));
        }
        System.out.printf(
            " %.1f/%.1f", series.on().getLast().cpuMicrosPerPut(), series.off().getLast().cpuMicrosPerPut());
      }
      System.out.println();
    }
  }

  /// The CPU time runs until the last put is in the backup.
  private Turn turn(Series series, MeasuredCluster cluster, @Nullable BackupDirectory backup)
      throws IOException, InterruptedException {
    cluster.findLeader();
    long before = cluster.revision();
    CpuClock clock = new CpuClock(cluster.nodes());
    LeaderPuts.Speed speed =
        series.isSaturated()
            ? LeaderPuts.saturatedFor(options.seconds(), cluster, series.put())
            : LeaderPuts.steadyFor(options.seconds(), cluster, series.put(), options.rate());
    Thread.sleep(LeaderPuts.COMMIT_MILLIS);
    long revision = cluster.revision();
    if (backup == null) {
      TimeUnit.NANOSECONDS.sleep(uploadWaitNanos);
    } else {
      long begunNanos = System.nanoTime();
      backup.awaitLog(revision, cluster);
      uploadWaitNanos = System.nanoTime() - begunNanos;
    }
    return new Turn(clock.millisWithoutCompilers() * 1e3 / (revision - before), speed);
  }
}

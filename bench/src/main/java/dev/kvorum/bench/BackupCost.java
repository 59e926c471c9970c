package dev.kvorum.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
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
      double with = Report.median(on.stream().map(Turn::speed).mapToDouble(figure).toArray());
      double without = Report.median(off.stream().map(Turn::speed).mapToDouble(figure).toArray());
      return (format + " / " + format + " = %.2f").formatted(with, without, with / without);
    }
  }

  private final Backup.Options options;
  private final List<Series> all = new ArrayList<>();

  /// How long the last turn with a backup has waited for its upload. A turn without a backup is idle for as long.
  private long uploadWaitNanos;

  BackupCost(Backup.Options options) {
    this.options = options;
    for (boolean isSaturated : List.of(false, true)) {
      String load = isSaturated ? "100x10" : "%,d puts/s".formatted(options.rate());
      for (Values values : options.values()) {
        all.add(new Series(load + ", " + values.name().toLowerCase(Locale.ROOT), options.put(values), isSaturated));
      }
    }
  }

  /// @return whether all loads have met the target
  boolean run() throws IOException, InterruptedException {
    for (int round = 0; round < options.rounds(); round++) {
      try (Cluster on = new Cluster("backup", options.binary(), options.site(), 3);
          Cluster off = new Cluster("off", options.binary(), options.site(), 3)) {
        BackupDirectory backup = new BackupDirectory(on.leader().directory(), options);
        backup.start(on);
        off.start();
        compare(on, backup, off);
        BackupDirectory.requireNoGap(on);
        on.kill(); // so that no member writes to the backup while it is deleted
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

  private void compare(Cluster on, BackupDirectory backup, Cluster off) throws IOException, InterruptedException {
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
  private Turn turn(Series series, Cluster cluster, @Nullable BackupDirectory backup)
      throws IOException, InterruptedException {
    cluster.findLeader();
    long before = cluster.revision();
    ClusterCpuClock clock = new ClusterCpuClock(cluster);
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
    return new Turn(clock.microsPer(revision - before), speed);
  }
}

package dev.kvorum.bench.throughput;

import dev.kvorum.bench.load.SimultaneousPuts;
import dev.kvorum.bench.load.Template;
import dev.kvorum.bench.measure.Command;
import dev.kvorum.bench.measure.Figures;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.bench.measure.Rounds;
import dev.kvorum.bench.measure.Sides;
import dev.kvorum.rig.SlowDisk;
import dev.kvorum.testing.Arguments;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// `bench/run burst`: large puts that begin at the same moment, on fast and slow disks. Each row has its own table.
public record Burst(List<Setup> setups, int members, int rounds, Sides sides) implements Command {
  /// The client holds all requests in its heap, whose size `bench/run` sets.
  private static final long BURST_BYTES_MAX = 128 << 20;

  private static final String WAL_SYNCS = "etcd_disk_wal_fsync_duration_seconds_count";
  private static final Duration IDLE_WINDOW = Duration.ofSeconds(1);

  /// @param syncMillis added to each sync; 0 for the disk as it is
  record Setup(SimultaneousPuts puts, int syncMillis) {
    String name() {
      String connections = puts.connections() == 1 ? "1 connection" : puts.connections() + " connections";
      return connections + ", " + (syncMillis == 0 ? "fast disk" : "syncs of " + syncMillis + " ms");
    }
  }

  public static Burst parse(Path root, Arguments arguments) {
    int count = arguments.number("--puts", 100, 1, 10_000);
    int valueBytes = arguments.number("--value-size", 1_000_000, Template.STAMP_BYTES, 1 << 20);
    if ((long) count * valueBytes > BURST_BYTES_MAX) {
      throw new IllegalArgumentException("--puts times --value-size may be at most " + BURST_BYTES_MAX + " bytes");
    }
    List<Integer> connections = arguments.numbers("--conns", count == 1 ? "1" : "1," + count, 1, count);
    List<Setup> setups = new ArrayList<>();
    for (int syncMillis : arguments.numbers("--sync", "0,100", 0, 10_000)) {
      connections.forEach(each -> setups.add(new Setup(new SimultaneousPuts(count, valueBytes, each), syncMillis)));
    }
    return new Burst(
        setups,
        arguments.number("--members", 1, 1, 9),
        arguments.number("--rounds", 3, 1, 100),
        Sides.parse(root, arguments));
  }

  @Override
  public boolean run() throws InterruptedException {
    ProtectionActions actions = new ProtectionActions();
    boolean isComplete = true;
    for (Setup setup : setups) {
      System.out.printf("%n### %s%n", setup.name());
      Rounds.OnCluster round = (cluster, figures) -> measure(setup, cluster, figures, actions);
      isComplete &= Rounds.onNewClusters(sides, members, rounds, round);
    }
    System.out.print(actions.text());
    return isComplete;
  }

  private static void measure(Setup setup, MeasuredCluster cluster, Figures figures, ProtectionActions actions)
      throws IOException, InterruptedException {
    List<SlowDisk> disks = setup.syncMillis() == 0 ? List.of() : cluster.useSlowDisks();
    cluster.start();
    Duration sync = Duration.ofMillis(setup.syncMillis());
    disks.forEach(disk -> disk.delay(sync, sync));
    List<String> errors = new ArrayList<>();
    for (String name : List.of("first burst", "second burst")) {
      double syncsBefore = cluster.leader().metric(WAL_SYNCS);
      cluster.awaitIdle(IDLE_WINDOW);
      SimultaneousPuts.Result result = setup.puts().send(cluster.endpoint());
      figures.add(name + ": time", "s", result.seconds());
      figures.add(name + ": failed", "puts", result.failed());
      figures.add(name + ": WAL", "syncs", cluster.leader().metric(WAL_SYNCS) - syncsBefore);
      if (result.failed() > 0) {
        errors.add(result.firstError());
      }
    }
    actions.add(setup.name(), cluster);
    if (!errors.isEmpty()) {
      throw new IOException("puts have failed, the first with " + errors.getFirst());
    }
  }
}

package dev.kvorum.bench.large;

import dev.kvorum.bench.load.SteadyPuts;
import dev.kvorum.bench.load.Template;
import dev.kvorum.bench.measure.Figures;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.rig.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// One round of `pauses`: an empty cluster is filled, then takes steady puts to random keys while it compacts again and
/// again. Our side fails if the second part has an election or a long pause of the collector.
final class PausesRound {
  private static final double PAUSE_MILLIS_MAX = 200;

  private final Large options;
  private final MeasuredCluster cluster;
  private final Figures figures;
  private final List<PauseLog> logs = new ArrayList<>();

  PausesRound(Large options, MeasuredCluster cluster, Figures figures) {
    this.options = options;
    this.cluster = cluster;
    this.figures = figures;
  }

  void run() throws IOException, InterruptedException {
    for (Node member : cluster.nodes()) {
      PauseLog log = new PauseLog(member.log().resolveSibling("gc.log"));
      member.addJavaOptions(log.jvmOption());
      logs.add(log);
    }
    cluster.allowLargeStore();
    cluster.start();
    LargeStore store = new LargeStore(options, cluster);
    long firstTerm = cluster.term();
    long begun = System.nanoTime();
    store.load();
    figures.add("load", "s", (System.nanoTime() - begun) / 1e9);
    long loadedTerm = cluster.term();
    report("load", loadedTerm - firstTerm);

    Template put = Template.put(LargeStore.KEYS, options.valueBytes());
    try (SteadyPuts puts =
        new SteadyPuts(cluster.endpoint(), 10, options.rate(), put, random -> random.nextInt(options.keys()))) {
      figures.during(puts, cluster.leader(), "compactions", 0, Duration.ofSeconds(30), this::compactRepeatedly);
    }
    long elections = cluster.term() - loadedTerm;
    PauseLog.Pauses pauses = report("compactions", elections);
    figures.add("the leader's memory without mapped files", "MB", cluster.leader().anonymousBytes() / 1e6);
    if (cluster.side().isOurs()) {
      check(elections, pauses, cluster.isAlive());
    }
  }

  /// A compaction begins when the one before has ended, and a tenth of the time has passed since that one began.
  private void compactRepeatedly() throws IOException, InterruptedException {
    long end = System.nanoTime() + options.seconds() * 1_000_000_000L;
    long next = System.nanoTime();
    int count = 0;
    while (end - System.nanoTime() > 0) {
      next += options.seconds() * 100_000_000L;
      Thread.sleep(Math.max(100, (next - System.nanoTime()) / 1_000_000));
      next = System.nanoTime();
      cluster.compact(cluster.revision());
      count++;
    }
    figures.add("compactions finished", "count", count);
  }

  private PauseLog.Pauses report(String part, long elections) throws IOException {
    PauseLog.Pauses pauses = PauseLog.Pauses.NONE;
    for (PauseLog log : logs) {
      pauses = pauses.plus(log.next());
    }
    figures.add(part + ", elections", "count", (double) elections);
    if (pauses.count() > 0) {
      figures.add(part + ", pauses of the collector", "count", pauses.count());
      figures.add(part + ", longest pause of the collector", "ms", pauses.longestMillis());
      figures.add(part + ", longest safepoint", "ms", pauses.longestSafepointMillis());
    }
    return pauses;
  }

  static void check(long elections, PauseLog.Pauses pauses, boolean allAlive) throws IOException {
    if (!allAlive) {
      throw new IOException("a member has exited");
    }
    if (elections > 0) {
      throw new IOException("the term rose by " + elections);
    }
    if (pauses.count() == 0) {
      throw new IOException("no pause of the collector was logged");
    }
    if (pauses.longestMillis() > PAUSE_MILLIS_MAX) {
      throw new IOException("a pause of the collector took " + pauses.longestMillis() + " ms");
    }
  }
}

package dev.kvorum.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// One round of `pauses`: an empty cluster is filled, then takes steady puts to random keys while it compacts again and
/// again. Our side fails if the second part has an election or a long pause of the collector.
final class PausesRound {
  private static final double PAUSE_MILLIS_MAX = 200;

  private final Large.Options options;
  private final Cluster cluster;
  private final Figures figures;
  private final List<PauseLog> logs = new ArrayList<>();

  PausesRound(Large.Options options, Cluster cluster, Figures figures) {
    this.options = options;
    this.cluster = cluster;
    this.figures = figures;
  }

  void run() throws IOException, InterruptedException {
    for (ServerProcess member : cluster.members()) {
      PauseLog log = new PauseLog(member.directory().resolve("gc.log"));
      member.addJvmOption(log.jvmOption());
      member.allowLargeStore();
      logs.add(log);
    }
    cluster.start();
    LargeStore store = new LargeStore(options, cluster.leader());
    Maintenance leader = new Maintenance(cluster.leader());
    long firstTerm = leader.term();
    long begun = System.nanoTime();
    store.load();
    figures.add("load", "s", (System.nanoTime() - begun) / 1e9);
    long loadedTerm = leader.term();
    report("load", loadedTerm - firstTerm);

    Template put = Template.put(LargeStore.KEYS, options.valueBytes());
    try (SteadyPuts puts =
        new SteadyPuts(cluster.port(), 10, options.rate(), put, random -> random.nextInt(options.keys()))) {
      puts.during(figures, cluster, "compactions", 0, () -> compactRepeatedly(leader));
    }
    long elections = leader.term() - loadedTerm;
    PauseLog.Pauses pauses = report("compactions", elections);
    figures.add("the leader's memory without mapped files", "MB", cluster.leader().anonymousBytes() / 1e6);
    if (cluster.label().equals("ours")) {
      check(elections, pauses, cluster.isAlive());
    }
  }

  /// A compaction begins when the one before has ended, and a tenth of the time has passed since that one began.
  private void compactRepeatedly(Maintenance leader) throws IOException, InterruptedException {
    long end = System.nanoTime() + options.seconds() * 1_000_000_000L;
    long next = System.nanoTime();
    int count = 0;
    while (end - System.nanoTime() > 0) {
      next += options.seconds() * 100_000_000L;
      Thread.sleep(Math.max(100, (next - System.nanoTime()) / 1_000_000));
      next = System.nanoTime();
      leader.compact();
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

package dev.kvorum.bench.large;

import dev.kvorum.bench.measure.Figures;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.bench.measure.Rounds;
import dev.kvorum.bench.measure.Sides;
import dev.kvorum.rig.Program;
import java.io.IOException;

/// `restart`: how long a member with many keys takes until it is healthy, after a clean stop and after a kill. The data
/// directory is filled once, and both sides take turns on it.
record RestartRounds(Large options) {
  /// Keys that are put again before each stop.
  private static final int CHANGED_KEYS = 1_000;

  boolean run() throws IOException, InterruptedException {
    try (MeasuredCluster server = options.sides().cluster("restart", 1)) {
      server.allowLargeStore();
      server.start();
      new LargeStore(options, server).load();
      Thread.sleep(options.seconds() * 1_000L);
      System.out.printf("%n  %,d keys, a file of %,.0f MB%n", options.keys(), server.fileMegabytes());
      server.stop();
      return Rounds.run(options.sides(), options.rounds(), (side, figures) -> measure(server, side, figures));
    }
  }

  private void measure(MeasuredCluster server, Sides.Side side, Figures figures) throws IOException {
    LargeStore store = new LargeStore(options, server);
    try {
      server.leader().exchange(new Program(side.label(), side.binary()));
      server.start();
      store.put(CHANGED_KEYS, options.keys() / CHANGED_KEYS);
      figures.add("SIGTERM to exit", "s", server.stop());
      start(server, figures, "after a clean stop");
      store.put(CHANGED_KEYS, options.keys() / CHANGED_KEYS);
      server.kill();
      start(server, figures, "after a kill");
    } finally {
      server.stop();
    }
  }

  private static void start(MeasuredCluster server, Figures figures, String when) {
    figures.add(when + ", to healthy", "s", server.start());
    figures.add(when + ", server CPU", "s", server.cpuSeconds());
    figures.add(when + ", memory without mapped files", "MB", server.leader().anonymousBytes() / 1e6);
  }
}

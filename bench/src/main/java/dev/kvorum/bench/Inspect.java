package dev.kvorum.bench;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// `bench/run inspect`: checks the targets of the calls behind the console, with [InspectQueries] and [InspectCost].
final class Inspect {
  static final String COMMAND = "inspect";

  /// The command line, checked.
  ///
  /// @param older a build without the bookkeeping; null to measure the queries instead of the cost
  record Options(int keys, int rate, int rounds, int turns, Path ours, @Nullable Path older, Site site) {
    static Options parse(Path root, String[] args) {
      Arguments arguments = new Arguments(args);
      Sides sides = Sides.parse(root, arguments);
      Path ours = sides.ours();
      if (ours == null) {
        throw new IllegalArgumentException(COMMAND + " takes no --only other");
      }
      Options options =
          new Options(
              arguments.number("--keys", 1_000_000, 30_000, 10_000_000),
              arguments.number("--rate", 1_000, 16, 1_000_000),
              arguments.number("--rounds", 4, 1, 100),
              arguments.number("--turns", 10, 1, 100),
              ours,
              sides.other(),
              sides.site());
      arguments.mustBeUsedUp();
      return options;
    }

    void startAndFill(Cluster cluster) throws IOException, InterruptedException {
      cluster.members().forEach(ServerProcess::allowLargeStore);
      cluster.start();
      LeaderPuts.burst(cluster, put(), keys, index -> index);
    }
  }

  private final Options options;

  Inspect(Options options) {
    this.options = options;
  }

  static Template put() {
    return Template.put(Keys.REGISTRY, 256);
  }

  /// The exit status: 1 if a target is missed or cannot be measured.
  int run() throws InterruptedException {
    try {
      Path older = options.older();
      boolean isMet = older == null ? new InspectQueries(options).run() : new InspectCost(options).run(older);
      return isMet ? 0 : 1;
    } catch (IOException e) {
      System.out.println("inspect could not be measured: " + e.getMessage());
      return 1;
    }
  }
}

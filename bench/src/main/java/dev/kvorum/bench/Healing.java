package dev.kvorum.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// `bench/run healing`: checks the two targets of self-healing, with [RejoinRounds] and [ChecksumRounds].
final class Healing {
  static final String COMMAND = "healing";

  /// The command line, checked.
  ///
  /// @param rate of the steady puts, per second
  /// @param turns of each cluster in a round of [ChecksumRounds], for each load
  /// @param members of the clusters of [ChecksumRounds]
  record Options(
      List<String> parts, int megabytes, int rate, int rounds, int turns, int members, Path binary, Site site) {
    static Options parse(Path root, String[] args) {
      Arguments arguments = new Arguments(args);
      Sides sides = Sides.parse(root, arguments);
      Options options =
          new Options(
              arguments.choices("--parts", "rejoin,cost"),
              arguments.number("--megabytes", 100, 1, 8_000),
              arguments.number("--rate", 1_000, 16, 1_000_000),
              arguments.number("--rounds", 3, 1, 100),
              arguments.number("--turns", 8, 1, 100),
              arguments.number("--members", 1, 1, 9),
              sides.onlyOurs(COMMAND),
              sides.site());
      arguments.mustBeUsedUp();
      return options;
    }
  }

  private final Options options;

  Healing(Options options) {
    this.options = options;
  }

  /// The exit status: 1 if a target is missed or cannot be measured.
  int run() throws InterruptedException {
    try {
      boolean isFast = !options.parts().contains("rejoin") || new RejoinRounds(options).run();
      boolean isCheap = !options.parts().contains("cost") || new ChecksumRounds(options).run();
      return isFast && isCheap ? 0 : 1;
    } catch (IOException e) {
      System.out.println("healing could not be measured: " + e.getMessage());
      return 1;
    }
  }
}

package dev.kvorum.bench;

import java.io.IOException;
import java.nio.file.Path;

/// The rows on large stores: `pauses` ([PausesRound]), `restart` ([RestartRounds]) and `large-values`
/// ([LargeValuesRound]).
final class Large {
  static final String PAUSES = "pauses";
  static final String RESTART = "restart";
  static final String VALUES = "large-values";

  /// The command line, checked. Each row accepts only the options that it uses; the others are 0.
  ///
  /// @param rate of the steady puts, per second
  /// @param seconds of writes and compactions (`pauses`), or between the load and the first stop (`restart`)
  /// @param memoryMegabytes for each member
  /// @param loadMegabytesPerSecond of values during the load
  record Options(
      String command,
      int members,
      int keys,
      int valueBytes,
      int leases,
      int rate,
      int seconds,
      int memoryMegabytes,
      int loadMegabytesPerSecond,
      int rounds,
      Sides sides) {
    static Options parse(Path root, String[] args) {
      Arguments arguments = new Arguments(args);
      String command = arguments.command();
      boolean isValues = command.equals(VALUES);
      boolean isRestart = command.equals(RESTART);
      int keys = arguments.number("--keys", isValues ? 3_000_000 : 10_000_000, 1_000, 500_000_000);
      Options options =
          new Options(
              command,
              isRestart ? 1 : arguments.number("--members", 3, 1, 7),
              keys,
              arguments.number("--value-size", isValues ? 10_000 : 256, Template.STAMP_BYTES, 1 << 20),
              isValues ? 0 : arguments.number("--leases", keys / 100, 0, keys),
              isRestart ? 0 : arguments.number("--rate", isValues ? 500 : 2_000, 1, 100_000),
              isValues ? 0 : arguments.number(isRestart ? "--idle" : "--seconds", isRestart ? 150 : 600, 0, 86_400),
              isValues ? arguments.number("--memory", 4_096, 128, 1 << 20) : 0,
              isValues ? arguments.number("--load-rate", 20, 1, 10_000) : 0,
              arguments.number("--rounds", 1, 1, 100),
              Sides.parse(root, arguments));
      arguments.mustBeUsedUp();
      return options;
    }
  }

  private final Options options;

  Large(Options options) {
    this.options = options;
  }

  /// The exit status.
  int run() throws InterruptedException {
    if (options.command().equals(RESTART)) {
      return new RestartRounds(options).run();
    }
    return new ClusterRounds(options.sides(), options.members(), this::measure).run(options.rounds());
  }

  private void measure(Cluster cluster, Figures figures) throws IOException, InterruptedException {
    if (options.command().equals(PAUSES)) {
      new PausesRound(options, cluster, figures).run();
    } else {
      new LargeValuesRound(options, cluster, figures).run();
    }
  }
}

package dev.kvorum.bench;

import java.io.IOException;
import java.nio.file.Path;

/// The rows on large stores: `pauses` ([PausesRound]) and `restart` ([RestartRounds]).
final class Large {
  static final String PAUSES = "pauses";
  static final String RESTART = "restart";

  /// The command line, checked. Each row accepts only the options that it uses; the others are 0.
  ///
  /// @param rate of the steady puts, per second
  /// @param seconds of writes and compactions (`pauses`), or between the load and the first stop (`restart`)
  record Options(
      String command,
      int members,
      int keys,
      int valueBytes,
      int leases,
      int rate,
      int seconds,
      int rounds,
      Sides sides) {
    static Options parse(Path root, String[] args) {
      Arguments arguments = new Arguments(args);
      String command = arguments.command();
      boolean isRestart = command.equals(RESTART);
      int keys = arguments.number("--keys", 10_000_000, 1_000, 500_000_000);
      Options options =
          new Options(
              command,
              isRestart ? 1 : arguments.number("--members", 3, 1, 7),
              keys,
              arguments.number("--value-size", 256, Template.STAMP_BYTES, 1 << 20),
              arguments.number("--leases", keys / 100, 0, keys),
              isRestart ? 0 : arguments.number("--rate", 2_000, 1, 100_000),
              arguments.number(isRestart ? "--idle" : "--seconds", isRestart ? 150 : 600, 0, 86_400),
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
    new PausesRound(options, cluster, figures).run();
  }
}

package dev.kvorum.bench;

import java.nio.file.Path;

/// `bench/run heartbeat`: how many nodes' leases a cluster can keep, as a large Kubernetes renews them.
/// [HeartbeatRound] has what is done to each.
final class Heartbeat {
  static final String COMMAND = "heartbeat";

  /// The command line, checked.
  ///
  /// @param firstRate the first one tried, per second
  /// @param onlyRate is tried once, in place of a search; 0 for none
  /// @param seconds for which a rate has to hold
  record Options(
      int members, int keys, int valueBytes, int firstRate, int onlyRate, int seconds, int rounds, Sides sides) {
    static Options parse(Path root, String[] args) {
      Arguments arguments = new Arguments(args);
      Options options =
          new Options(
              arguments.number("--members", 3, 1, 9),
              arguments.number("--keys", 130_000, 100, 100_000_000),
              arguments.number("--value-size", 256, Template.STAMP_BYTES, 1 << 20),
              arguments.number("--rate", 1_000, 16, 1_000_000),
              arguments.number("--at", 0, 16, 1_000_000),
              arguments.number("--seconds", 15, 1, 3_600),
              arguments.number("--rounds", 1, 1, 100),
              Sides.parse(root, arguments));
      arguments.mustBeUsedUp();
      return options;
    }
  }

  private final Options options;

  Heartbeat(Options options) {
    this.options = options;
  }

  /// The exit status.
  int run() throws InterruptedException {
    return new ClusterRounds(
            options.sides(),
            options.members(),
            (cluster, figures) -> new HeartbeatRound(options, cluster, figures).run())
        .run(options.rounds());
  }
}

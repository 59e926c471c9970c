package dev.kvorum.bench.large;

import dev.kvorum.bench.load.Template;
import dev.kvorum.bench.measure.Command;
import dev.kvorum.bench.measure.Rounds;
import dev.kvorum.bench.measure.Sides;
import dev.kvorum.testing.Arguments;
import java.io.IOException;
import java.nio.file.Path;

/// The rows on large stores: `pauses` ([PausesRound]) and `restart` ([RestartRounds]). Each row accepts only the
/// options that it uses; the others are 0.
///
/// @param rate of the steady puts, per second
/// @param seconds of writes and compactions (`pauses`), or between the load and the first stop (`restart`)
public record Large(
    boolean isRestart,
    int members,
    int keys,
    int valueBytes,
    int leases,
    int rate,
    int seconds,
    int rounds,
    Sides sides)
    implements Command {
  public static Large parse(Path root, Arguments arguments, boolean isRestart) {
    int keys = arguments.number("--keys", 10_000_000, 1_000, 500_000_000);
    return new Large(
        isRestart,
        isRestart ? 1 : arguments.number("--members", 3, 1, 7),
        keys,
        arguments.number("--value-size", 256, Template.STAMP_BYTES, 1 << 20),
        arguments.number("--leases", keys / 100, 0, keys),
        isRestart ? 0 : arguments.number("--rate", 2_000, 1, 100_000),
        arguments.number(isRestart ? "--idle" : "--seconds", isRestart ? 150 : 600, 0, 86_400),
        arguments.number("--rounds", 1, 1, 100),
        Sides.parse(root, arguments));
  }

  @Override
  public boolean run() throws IOException, InterruptedException {
    return isRestart
        ? new RestartRounds(this).run()
        : Rounds.onNewClusters(sides, members, rounds, (cluster, table) -> new PausesRound(this, cluster, table).run());
  }
}

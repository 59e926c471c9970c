package dev.kvorum.bench.recovery;

import dev.kvorum.bench.measure.Command;
import dev.kvorum.bench.measure.Sides;
import dev.kvorum.testing.Arguments;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// `bench/run healing`: checks the two targets of self-healing, with [RejoinRounds] and [ChecksumRounds].
///
/// @param rate of the steady puts, per second
/// @param turns of each cluster in a round of [ChecksumRounds], for each load
/// @param members of the clusters of [ChecksumRounds]
public record Healing(List<String> parts, int megabytes, int rate, int rounds, int turns, int members, Sides sides)
    implements Command {
  public static Healing parse(Path root, Arguments arguments) {
    return new Healing(
        arguments.choices("--parts", "rejoin,cost"),
        arguments.number("--megabytes", 100, 1, 8_000),
        arguments.number("--rate", 1_000, 16, 1_000_000),
        arguments.number("--rounds", 3, 1, 100),
        arguments.number("--turns", 8, 1, 100),
        arguments.number("--members", 1, 1, 9),
        Sides.parse(root, arguments).requireOnlyOurs("healing"));
  }

  @Override
  public boolean run() throws IOException, InterruptedException {
    boolean isFast = !parts.contains("rejoin") || new RejoinRounds(this).run();
    boolean isCheap = !parts.contains("cost") || new ChecksumRounds(this).run();
    return isFast && isCheap;
  }
}

package dev.kvorum.bench.large;

import dev.kvorum.bench.load.Template;
import dev.kvorum.bench.measure.Command;
import dev.kvorum.bench.measure.Rounds;
import dev.kvorum.bench.measure.Sides;
import dev.kvorum.testing.Arguments;
import java.nio.file.Path;
import java.util.List;

/// `bench/run million`: a store with a million keys, one server after the other, in alternating order. [MillionRound]
/// has the steps.
///
/// @param rate puts per second beside the work
/// @param seconds of each stretch of fixed length
/// @param idleSeconds the server is left alone before its memory is read again
public record Million(
    int keys, int valueBytes, int rate, int seconds, int idleSeconds, int rounds, List<Part> parts, Sides sides)
    implements Command {
  /// Above as many keys only what a start and reads cost is measured, unless asked for more.
  private static final int KEYS_OF_ALL_PARTS = 2_000_000;

  enum Part {
    START,
    READS,
    DURING
  }

  public static Million parse(Path root, Arguments arguments) {
    int keys = arguments.number("--keys", 1_000_000, 100_000, 100_000_000);
    boolean isShortened = keys > KEYS_OF_ALL_PARTS && !arguments.has("--parts");
    return new Million(
        keys,
        arguments.number("--value-size", 256, Template.STAMP_BYTES, 1 << 20),
        arguments.number("--rate", 2_000, 1, 100_000),
        arguments.number("--seconds", 10, 1, 600),
        arguments.number("--idle", 60, 0, 3_600),
        arguments.number("--rounds", 3, 1, 100),
        isShortened ? List.of(Part.START, Part.READS) : arguments.choices("--parts", List.of(Part.values())),
        Sides.parse(root, arguments));
  }

  @Override
  public boolean run() throws InterruptedException {
    System.out.printf("%n%,d keys of 34 bytes, values of %d%n", keys, valueBytes);
    return Rounds.onNewClusters(sides, 1, rounds, (server, figures) -> new MillionRound(this, server, figures).run());
  }
}

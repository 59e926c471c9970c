package dev.kvorum.bench.everyday;

import dev.kvorum.bench.load.Load;
import dev.kvorum.bench.load.Template;
import dev.kvorum.bench.measure.Command;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.bench.measure.Rounds;
import dev.kvorum.bench.measure.Sides;
import dev.kvorum.testing.Arguments;
import java.io.IOException;
import java.nio.file.Path;

/// `bench/run cold`: measures a server's start and its first seconds.
///
/// Each round restarts both servers, in alternating order. [ColdRound] has the steps. The clients are warmed up first,
/// because they also run on a JVM and would otherwise dominate the result.
///
/// @param seconds under load after the second start
public record Cold(int valueBytes, int keys, int seconds, int rounds, Sides sides) implements Command {
  private static final long WARM_UP_NANOS = 5_000_000_000L;

  public static Cold parse(Path root, Arguments arguments) {
    return new Cold(
        arguments.number("--value-size", 256, Template.STAMP_BYTES, 1 << 20),
        arguments.number("--keys", 10_000, 1, 10_000_000),
        arguments.number("--seconds", 8, ColdRound.FIRST_SECONDS, 600),
        arguments.number("--rounds", 5, 1, 100),
        Sides.parse(root, arguments));
  }

  @Override
  public boolean run() throws InterruptedException {
    boolean isWarm = true;
    for (Sides.Side side : sides.measured()) {
      isWarm &= Rounds.attempt("the clients' warm-up with " + side.binary(), () -> warmUp(side));
    }
    return Rounds.onNewClusters(sides, 1, rounds, (server, figures) -> new ColdRound(this, server, figures).run())
        && isWarm;
  }

  private void warmUp(Sides.Side side) throws IOException {
    try (MeasuredCluster server = sides.cluster(side, 1)) {
      server.start();
      new Load(valueBytes, keys).burst(server.endpoint(), WARM_UP_NANOS);
    }
  }
}

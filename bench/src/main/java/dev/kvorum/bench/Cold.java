package dev.kvorum.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `bench/run cold`: measures a server's start and its first seconds.
///
/// Each round restarts both servers, in alternating order. [ColdRound] has the steps. The clients are warmed up first,
/// because they also run on a JVM and would otherwise dominate the result.
final class Cold {
  static final String COMMAND = "cold";

  private static final int SECONDS = 8;
  private static final int ROUNDS = 5;
  private static final long WARM_UP_NANOS = 5_000_000_000L;

  /// The command line, checked.
  ///
  /// @param seconds under load after the second start
  record Options(int valueBytes, int keys, int seconds, int rounds, Sides sides) {
    static Options parse(Path root, String[] args) {
      Arguments arguments = new Arguments(args);
      Options options =
          new Options(
              arguments.number("--value-size", 256, Template.STAMP_BYTES, 1 << 20),
              arguments.number("--keys", 10_000, 1, 10_000_000),
              arguments.number("--seconds", SECONDS, ColdRound.FIRST_SECONDS, 600),
              arguments.number("--rounds", ROUNDS, 1, 100),
              Sides.parse(root, arguments));
      arguments.mustBeUsedUp();
      return options;
    }
  }

  private final Options options;
  private final List<Figures> ourFigures = new ArrayList<>();
  private final List<Figures> otherFigures = new ArrayList<>();
  private boolean troubled;

  Cold(Options options) {
    this.options = options;
  }

  /// The exit status.
  int run() throws InterruptedException {
    Sides sides = options.sides();
    warmUp(sides.ours());
    warmUp(sides.other());
    sides.takeTurns(
        options.rounds(),
        (round, label, binary) -> measure(round, label, binary, ourFigures),
        (round, label, binary) -> measure(round, label, binary, otherFigures));
    System.out.println();
    System.out.print(Figures.tables(ourFigures, otherFigures));
    return troubled ? 1 : 0;
  }

  private void warmUp(@Nullable Path binary) throws InterruptedException {
    if (binary == null) {
      return;
    }
    try (ServerProcess server = new ServerProcess("warm-up", binary, options.sides().site())) {
      server.start();
      new Load(options.valueBytes(), options.keys()).burst(server.endpoint(), WARM_UP_NANOS);
    } catch (IOException e) {
      trouble("the clients' warm-up with " + binary, e);
    }
  }

  private void measure(int round, String label, Path binary, List<Figures> allFigures) throws InterruptedException {
    System.out.printf("%n  %s, round %d%n", label, round);
    Figures figures = new Figures();
    try (ServerProcess server = new ServerProcess(label, binary, options.sides().site())) {
      Sample sample = new ColdRound(options, server, figures).run();
      allFigures.add(figures);
      troubled |= sample.errors() > 0;
    } catch (IOException e) {
      trouble(label, e);
    }
  }

  private void trouble(String label, IOException e) {
    troubled = true;
    System.out.println("  " + label + " could not be measured: " + e.getMessage());
  }
}

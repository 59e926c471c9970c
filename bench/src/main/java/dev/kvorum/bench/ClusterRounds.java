package dev.kvorum.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Measures one new cluster after another, alternating whether Kvorum or etcd goes first, and prints one table.
final class ClusterRounds {
  private final Sides sides;
  private final int members;
  private final Round round;
  private boolean troubled;

  /// What is done to each cluster, which it starts itself.
  @FunctionalInterface
  interface Round {
    void run(Cluster cluster, Figures figures) throws IOException, InterruptedException;
  }

  ClusterRounds(Sides sides, int members, Round round) {
    this.sides = sides;
    this.members = members;
    this.round = round;
  }

  /// Runs a benchmark whose only options are `--rounds` and those of [Sides].
  ///
  /// @return the exit status
  static int runCommand(Path root, String[] args, int members, int defaultRounds, Round round)
      throws InterruptedException {
    Arguments arguments = new Arguments(args);
    int rounds = arguments.number("--rounds", defaultRounds, 1, 100);
    Sides sides = Sides.parse(root, arguments);
    arguments.mustBeUsedUp();
    return new ClusterRounds(sides, members, round).run(rounds);
  }

  /// The exit status.
  int run(int rounds) throws InterruptedException {
    List<Figures> ours = new ArrayList<>();
    List<Figures> other = new ArrayList<>();
    sides.takeTurns(
        rounds,
        (number, label, binary) -> measure(label, binary, ours),
        (number, label, binary) -> measure(label, binary, other));
    System.out.println();
    System.out.print(Figures.tables(ours, other));
    return troubled ? 1 : 0;
  }

  private void measure(String label, Path binary, List<Figures> all) throws InterruptedException {
    System.out.printf("%n  %s%n", label);
    try (Cluster cluster = new Cluster(label, binary, sides.site(), members)) {
      try {
        Figures figures = new Figures();
        round.run(cluster, figures);
        all.add(figures);
      } catch (IOException e) {
        trouble(label, e);
        System.out.println(cluster.logTail());
      }
    } catch (IOException e) {
      trouble(label, e);
    }
  }

  private void trouble(String label, IOException e) {
    troubled = true;
    System.out.println("  " + label + " could not be measured: " + e.getMessage());
  }
}

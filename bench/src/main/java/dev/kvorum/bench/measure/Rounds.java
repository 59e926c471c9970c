package dev.kvorum.bench.measure;

import dev.kvorum.rig.RigException;
import dev.kvorum.testing.Arguments;
import dev.kvorum.testing.Await;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Lets the sides take turns, and prints one table of their [Figures]. A result of false means that a turn has failed.
public final class Rounds {
  /// One side's measurement in one round.
  @FunctionalInterface
  public interface Turn {
    void run(Sides.Side side, Figures figures) throws IOException, InterruptedException;
  }

  /// The same on a new cluster, which it has to start.
  @FunctionalInterface
  public interface OnCluster {
    void run(MeasuredCluster cluster, Figures figures) throws IOException, InterruptedException;
  }

  private Rounds() {}

  /// A benchmark whose only options are `--rounds` and those of [Sides].
  public static Command parse(Path root, Arguments arguments, int members, int defaultRounds, OnCluster turn) {
    int rounds = arguments.number("--rounds", defaultRounds, 1, 100);
    Sides sides = Sides.parse(root, arguments);
    return () -> onNewClusters(sides, members, rounds, turn);
  }

  public static boolean onNewClusters(Sides sides, int members, int rounds, OnCluster turn)
      throws InterruptedException {
    return run(
        sides,
        rounds,
        (side, figures) -> {
          try (MeasuredCluster cluster = sides.cluster(side, members)) {
            try {
              turn.run(cluster, figures);
            } catch (IOException | RuntimeException e) {
              System.out.println(cluster.logTail());
              throw e;
            }
          }
        });
  }

  /// A turn that fails keeps the figures that it has until then.
  public static boolean run(Sides sides, int rounds, Turn turn) throws InterruptedException {
    List<Figures> ours = new ArrayList<>();
    List<Figures> other = new ArrayList<>();
    boolean isComplete = true;
    for (Sides.Side side : sides.turns(rounds)) {
      List<Figures> all = side.isOurs() ? ours : other;
      all.add(new Figures());
      System.out.printf("%n  %s, round %d%n", side.label(), all.size());
      isComplete &= attempt(side.label(), () -> turn.run(side, all.getLast()));
    }
    System.out.printf("%n%s", Figures.tables(ours, other));
    return isComplete;
  }

  /// Runs `work`, and prints the failure of a server or a client.
  public static boolean attempt(String label, Work work) throws InterruptedException {
    try {
      work.run();
      return true;
    } catch (IOException
        | UncheckedIOException
        | IllegalStateException
        | StatusRuntimeException
        | RigException
        | Await.Timeout e) {
      System.out.println("  " + label + " could not be measured: " + e.getMessage());
      return false;
    }
  }
}

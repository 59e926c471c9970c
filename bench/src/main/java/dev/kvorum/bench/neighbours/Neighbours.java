package dev.kvorum.bench.neighbours;

import dev.kvorum.bench.load.GoClient;
import dev.kvorum.bench.measure.Command;
import dev.kvorum.bench.measure.Rounds;
import dev.kvorum.bench.measure.Sides;
import dev.kvorum.bench.measure.Work;
import dev.kvorum.testing.Arguments;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// `bench/run neighbours`: a quiet client beside each kind of noisy client. Both sides' clusters run at the same time,
/// and take turns in each row. The exit status is 1 if Kvorum fails a gate, or a row cannot be measured.
public final class Neighbours implements Command {
  /// The members that the clients use.
  enum Placement {
    /// Both clients use all members.
    ALL,
    /// Each client uses its own follower.
    FOLLOWERS,
    /// The noisy client uses the leader, and the quiet client a follower.
    LEADER
  }

  /// The command line, checked.
  ///
  /// @param sizes of the clusters
  /// @param hasQuiet false if the noisy client runs alone
  record Options(
      List<Neighbour> rows,
      List<Integer> sizes,
      Placement placement,
      boolean hasQuiet,
      int seconds,
      int warmupSeconds,
      int rounds,
      int keys,
      int valueBytes,
      List<String> ourFlags,
      List<String> otherFlags,
      Sides sides) {
    static Options parse(Path root, Arguments arguments) {
      List<String> ourFlags = arguments.texts("--flag");
      List<String> otherFlags = arguments.texts("--other-flag");
      boolean hasQuiet = !arguments.isGiven("--alone");
      List<Neighbour> allRows = Stream.of(Neighbour.values()).filter(row -> hasQuiet || row != Neighbour.NONE).toList();
      Placement placement =
          Arguments.constant("--placement", arguments.text("--placement", "all"), List.of(Placement.values()));
      boolean usesAll = placement == Placement.ALL;
      Options options =
          new Options(
              arguments.choices("--rows", allRows),
              arguments.numbers("--members", usesAll ? "1,3" : "3", usesAll ? 1 : 3, 9),
              placement,
              hasQuiet,
              arguments.number("--seconds", 6, 1, 600),
              arguments.number("--warmup", 3, 0, 600),
              arguments.number("--rounds", 1, 1, 100),
              arguments.number("--keys", 200_000, 1, 10_000_000),
              arguments.number("--value-size", 256, 1, 10_000),
              ourFlags,
              otherFlags,
              Sides.parse(root, arguments));
      if (options.sides().conditions().clientRttMillis() > 0) {
        throw new IllegalArgumentException("neighbours takes no --client-rtt: a relay hides the clients' addresses");
      }
      return options;
    }
  }

  private final Options options;
  private final List<String> failedGates = new ArrayList<>();
  /// A side has no cluster before its first row, and after a row that could not be measured.
  private final Map<Sides.Side, NeighbourCluster> clusters = new HashMap<>();
  private boolean troubled;

  private Neighbours(Options options) {
    this.options = options;
  }

  public static Command parse(Path root, Arguments arguments) {
    return new Neighbours(Options.parse(root, arguments));
  }

  @Override
  public boolean run() throws IOException, InterruptedException {
    Path program = GoClient.build(options.sides().root(), "neighbours");
    for (int members : options.sizes()) {
      System.out.printf("%n### %s%n", describe(members));
      NeighbourTable table = new NeighbourTable();
      try {
        for (Neighbour row : options.rows()) {
          System.out.printf("%n%s%n", row.word());
          List<NeighbourResult> ours = new ArrayList<>();
          List<NeighbourResult> other = new ArrayList<>();
          List<Sides.Side> turns = options.sides().turns(options.rounds());
          for (int i = 0; i < turns.size(); i++) {
            Sides.Side side = turns.get(i);
            boolean isLast = row == options.rows().getLast() && i == turns.lastIndexOf(side);
            take(new Turn(side, members, row, isLast), program, side.isOurs() ? ours : other);
          }
          table.add(row, ours, other);
          NeighbourTable.ratios(ours, other).forEach(line -> System.out.println("  ours / other: " + line));
        }
      } finally {
        options.sides().measured().forEach(this::discard);
      }
      System.out.printf("%n%s", table);
    }
    if (options.sides().measured().getFirst().isOurs()) {
      System.out.printf("%ngates: %s%n", failedGates.isEmpty() ? "passed" : "FAILED");
      failedGates.forEach(gate -> System.out.println("  " + gate));
    }
    return !troubled && failedGates.isEmpty();
  }

  private static String describe(int members) {
    return members == 1 ? "1 member" : members + " members";
  }

  /// @param isLast of this side's cluster
  private record Turn(Sides.Side side, int members, Neighbour row, boolean isLast) {}

  private void take(Turn turn, Path program, List<NeighbourResult> results) throws InterruptedException {
    Sides.Side side = turn.side();
    List<String> gates = new ArrayList<>();
    Work work =
        () -> {
          NeighbourCluster cluster = clusters.get(side);
          if (cluster == null) {
            cluster = new NeighbourCluster(options, program, options.sides().cluster(side, turn.members()));
            clusters.put(side, cluster);
            cluster.start(side.isOurs() ? options.ourFlags() : options.otherFlags());
          }
          results.add(cluster.measure(turn.row()));
          gates.addAll(results.getLast().failedGates());
          results.getLast().lines().forEach(line -> System.out.printf("  %-5s %s%n", side.label(), line));
          if (turn.isLast()) {
            discard(side);
          } else {
            cluster.settle();
          }
        };
    if (!Rounds.attempt(side.label(), work)) {
      troubled = true;
      gates.add("could not be measured");
      System.out.println(clusters.containsKey(side) ? clusters.get(side).logTail() : "");
      discard(side);
    }
    if (side.isOurs()) {
      gates.forEach(gate -> failedGates.add(describe(turn.members()) + ", " + turn.row().word() + ": " + gate));
    }
  }

  private void discard(Sides.Side side) {
    NeighbourCluster cluster = clusters.remove(side);
    if (cluster != null) {
      cluster.close();
    }
  }
}

package dev.kvorum.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// `bench/run neighbours`: a quiet client beside each kind of noisy client. Both sides' clusters run at the same time,
/// and take turns in each row. The exit status is 1 if Kvorum fails a gate, or a row cannot be measured.
final class Neighbours {
  static final String COMMAND = "neighbours";

  private static final String OURS = "ours";
  private static final String OTHER = "other";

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
    static Options parse(Path root, String[] args) {
      Arguments arguments = new Arguments(args);
      List<String> ourFlags = arguments.texts("--flag");
      List<String> otherFlags = arguments.texts("--other-flag");
      boolean hasQuiet = !arguments.isGiven("--alone");
      String allRows =
          Arrays.stream(Neighbour.values())
              .filter(row -> hasQuiet || row != Neighbour.NONE)
              .map(Neighbour::word)
              .collect(Collectors.joining(","));
      Placement placement = placement(arguments.text("--placement", "all"));
      boolean usesAll = placement == Placement.ALL;
      Options options =
          new Options(
              arguments.choices("--rows", allRows).stream().map(Neighbour::of).distinct().toList(),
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
      arguments.mustBeUsedUp();
      if (options.sides().site().conditions().clientRttMillis() > 0) {
        throw new IllegalArgumentException(COMMAND + " takes no --client-rtt: a relay hides the clients' addresses");
      }
      return options;
    }

    private static Placement placement(String word) {
      if (!List.of("all", "followers", "leader").contains(word)) {
        throw new IllegalArgumentException("--placement takes all, followers or leader, not " + word);
      }
      return Placement.valueOf(word.toUpperCase(Locale.ROOT));
    }
  }

  private final Path root;
  private final Options options;
  private final List<String> failedGates = new ArrayList<>();
  /// By label. A side has no cluster before its first row, and after a row that could not be measured.
  private final Map<String, NeighbourCluster> clusters = new HashMap<>();
  private boolean troubled;

  Neighbours(Path root, Options options) {
    this.root = root;
    this.options = options;
  }

  /// The exit status.
  int run() throws InterruptedException {
    Path program;
    try {
      program = GoClient.build(root, COMMAND);
    } catch (IOException e) {
      System.err.println("bench: this benchmark needs Go: " + e.getMessage());
      return 1;
    }
    for (int members : options.sizes()) {
      System.out.printf("%n### %s%n", describe(members));
      NeighbourTable table = new NeighbourTable();
      try {
        for (Neighbour row : options.rows()) {
          System.out.printf("%n%s%n", row.word());
          List<NeighbourResult> ours = new ArrayList<>();
          List<NeighbourResult> other = new ArrayList<>();
          Sides.Turn turn =
              (round, label, binary) -> {
                Turn next = new Turn(label, binary, members, row, round);
                take(next, program, label.equals(OURS) ? ours : other);
              };
          options.sides().takeTurns(options.rounds(), turn, turn);
          table.add(row, ours, other);
          NeighbourTable.ratios(ours, other).forEach(line -> System.out.println("  ours / other: " + line));
        }
      } finally {
        List.of(OURS, OTHER).forEach(this::discard);
      }
      System.out.printf("%n%s", table);
    }
    if (options.sides().ours() != null) {
      System.out.printf("%ngates: %s%n", failedGates.isEmpty() ? "passed" : "FAILED");
      failedGates.forEach(gate -> System.out.println("  " + gate));
    }
    return troubled || !failedGates.isEmpty() ? 1 : 0;
  }

  private static String describe(int members) {
    return members == 1 ? "1 member" : members + " members";
  }

  private record Turn(String label, Path binary, int members, Neighbour row, int round) {}

  private void take(Turn turn, Path program, List<NeighbourResult> results) throws InterruptedException {
    String label = turn.label();
    List<String> gates = new ArrayList<>();
    NeighbourCluster cluster = clusters.get(label);
    try {
      if (cluster == null) {
        Cluster members = new Cluster(label, turn.binary(), options.sides().site(), turn.members());
        cluster = new NeighbourCluster(options, program, members);
        clusters.put(label, cluster);
        cluster.start(label.equals(OURS) ? options.ourFlags() : options.otherFlags());
      }
      NeighbourResult result = cluster.measure(turn.row());
      results.add(result);
      gates.addAll(result.failedGates());
      result.lines().forEach(line -> System.out.printf("  %-5s %s%n", label, line));
      if (turn.row() == options.rows().getLast() && turn.round() == options.rounds()) {
        discard(label);
      } else {
        cluster.settle();
      }
    } catch (IOException e) {
      troubled = true;
      gates.add("could not be measured");
      System.out.println("  " + label + " could not be measured: " + e.getMessage());
      System.out.println(cluster == null ? "" : cluster.logTail());
      discard(label);
    }
    if (label.equals(OURS)) {
      gates.forEach(gate -> failedGates.add(describe(turn.members()) + ", " + turn.row().word() + ": " + gate));
    }
  }

  private void discard(String label) {
    NeighbourCluster cluster = clusters.remove(label);
    if (cluster != null) {
      cluster.close();
    }
  }
}

package dev.kvorum.bench;

import dev.kvorum.rig.Conditions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The servers to measure.
///
/// @param ours our `bin/etcd`; null when not measured
/// @param other the etcd to compare with; null when not measured
record Sides(@Nullable Path ours, @Nullable Path other, Site site) {
  /// One side's measurement in one round.
  @FunctionalInterface
  interface Turn {
    /// @param round from 1 on
    /// @param label of the side, for output
    void take(int round, String label, Path binary) throws InterruptedException;
  }

  /// Runs both sides in each round, in alternating order.
  void takeTurns(int rounds, Turn ourTurn, Turn otherTurn) throws InterruptedException {
    for (int round = 1; round <= rounds; round++) {
      for (int turn = 1; turn <= 2; turn++) {
        boolean isOurs = (round + turn) % 2 == 0;
        Path binary = isOurs ? ours : other;
        if (binary != null) {
          (isOurs ? ourTurn : otherTurn).take(round, isOurs ? "ours" : "other", binary);
        }
      }
    }
  }

  Path onlyOurs(String command) {
    if (ours == null || other != null) {
      throw new IllegalArgumentException(command + " measures only Kvorum, and takes no --against");
    }
    return ours;
  }

  static Sides parse(Path root, Arguments arguments) {
    String only = arguments.text("--only", "");
    if (!List.of("", "ours", "other").contains(only)) {
      throw new IllegalArgumentException("--only takes `ours` or `other`");
    }
    String against = arguments.text("--against", "");
    if (only.equals("other") && against.isEmpty()) {
      throw new IllegalArgumentException("--only other needs --against PATH");
    }
    String ours = arguments.text("--ours", "");
    return new Sides(
        only.equals("other") ? null : program(ours, root.resolve("bin/etcd")),
        only.equals("ours") || against.isEmpty() ? null : program(against, null),
        new Site(
            Path.of(arguments.text("--data-dir", root.resolve("bench/target/data").toString())).toAbsolutePath(),
            new Conditions(
                arguments.number("--rtt", 0, 0, 1_000),
                arguments.number("--client-rtt", 0, 0, 1_000),
                arguments.number("--memory", 0, 128, 1 << 20))));
  }

  /// Checked before any server is started: the other one's turn may be minutes away.
  private static Path program(String given, @Nullable Path otherwise) {
    if (given.isEmpty() && otherwise != null) {
      return otherwise.toAbsolutePath();
    }
    Path path = Path.of(given).toAbsolutePath();
    if (!Files.isRegularFile(path) || !Files.isExecutable(path)) {
      throw new IllegalArgumentException("no program is at " + path);
    }
    return path;
  }
}

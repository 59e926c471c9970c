package dev.kvorum.sim.mutant;

import dev.kvorum.testing.Arguments;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// The program behind `bin/mutants`.
///
/// ```text
/// bin/mutants                  plants every mutant, and plays seeds until it is found; prints a table
/// bin/mutants NAME...          only these
///     --seeds N                gives up on a mutant after so many (5,000)
///     --minutes M              or after so long (15)
///     --start S                the first seed of each (1)
///     --jobs J                 mutants played against side by side (processors)
///     --list                   only sees whether all can be planted and compiled
/// ```
///
/// Exits 0 when every mutant was found, 1 when one was not, 2 when one cannot be planted or it does not understand.
public final class Mutants {
  private static final String USAGE =
      "usage: bin/mutants [NAME...] [--seeds N] [--minutes M] [--start S] [--jobs J] [--list]";

  private final Path root;
  private final long seedsMax;
  private final double minutes;
  private final long start;
  private final int jobs;
  private final boolean listing;
  private final List<String> names;

  private Mutants(Arguments arguments) {
    root = Path.of(arguments.first("repository"));
    seedsMax = arguments.longNumber("--seeds", 5_000, 1, Long.MAX_VALUE);
    minutes = arguments.decimal("--minutes", 15, 0.001, 1e9);
    start = arguments.seed("--start", 1);
    jobs = arguments.number("--jobs", Runtime.getRuntime().availableProcessors(), 1, 10_000);
    listing = arguments.isGiven("--list");
    names = arguments.rest();
  }

  /// @param arguments the root of the sources, then what the user said
  public static void main(String[] arguments) throws Exception {
    Mutants mutants = Arguments.readOrExit(arguments, USAGE, Mutants::new);
    Runtime.getRuntime().addShutdownHook(
        new Thread(() -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
    try {
      System.exit(mutants.run() ? 0 : 1);
    } catch (IllegalArgumentException stale) {
      System.err.println("bin/mutants: " + stale.getMessage());
      System.exit(2);
    }
  }

  private boolean run() throws Exception {
    List<Mutant> mutants = chosen();
    requireThatAllFit(mutants);
    System.out.println("| mutant | what is wrong | found by | seeds |");
    System.out.println("|---|---|---|---|");
    int missed = 0;
    ExecutorService players = Executors.newFixedThreadPool(jobs);
    try {
      List<Future<Planted.Verdict>> verdicts = mutants.stream().map(mutant -> players.submit(() -> play(mutant))).toList();
      for (int i = 0; i < mutants.size(); i++) {
        Planted.Verdict verdict = verdicts.get(i).get();
        missed += listing || verdict.isFound() ? 0 : 1;
        System.out.println(row(mutants.get(i), verdict));
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    } finally {
      players.shutdownNow();
    }
    if (!listing) {
      System.out.printf("%n%d mutants, %d not found%n", mutants.size(), missed);
    }
    return missed == 0;
  }

  /// That the sources have moved on is better known at once than in half an hour.
  private void requireThatAllFit(List<Mutant> mutants) throws IOException {
    List<String> stale = new ArrayList<>();
    for (Mutant mutant : mutants) {
      try {
        mutant.plant(root);
      } catch (IllegalArgumentException e) {
        stale.add(e.getMessage());
      }
    }
    if (!stale.isEmpty()) {
      throw new IllegalArgumentException(String.join("\n", stale));
    }
  }

  private Planted.Verdict play(Mutant mutant) throws IOException, InterruptedException {
    try (Planted planted = Planted.plant(mutant, root)) {
      return listing ? new Planted.Verdict(null, 0) : planted.play(start, seedsMax, minutes);
    }
  }

  private String row(Mutant mutant, Planted.Verdict verdict) {
    String judge = listing ? "" : verdict.isFound() ? verdict.judge() : "**nobody**";
    return "| %s | %s | %s | %s |".formatted(mutant.name(), mutant.about(), judge, listing ? "" : verdict.seeds());
  }

  private List<Mutant> chosen() throws IOException {
    List<Mutant> all = Mutant.read(root.resolve(Mutant.LIST));
    for (String name : names) {
      if (all.stream().noneMatch(mutant -> mutant.name().equals(name))) {
        throw new IllegalArgumentException("no mutant is called " + name);
      }
    }
    return all.stream().filter(mutant -> names.isEmpty() || names.contains(mutant.name())).toList();
  }
}

package dev.kvorum.recipefaults;

import dev.kvorum.recipefaults.process.Journal;
import dev.kvorum.recipefaults.workload.Workload;
import dev.kvorum.testing.Arguments;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// The program behind `bin/recipe-faults`. Exits with 1 after a finding, and with 2 after a wrong argument.
public final class Main {
  private static final String USAGE =
      """
      usage: bin/recipe-faults SEED [RECIPE...]       runs one seed, and prints its history
             bin/recipe-faults --seeds N [--start SEED] [RECIPE...]
                                                      runs N seeds, by default from a random one
             bin/recipe-faults --mutants [NAME...]    checks that each planted defect is found by its rule
      recipes:\s"""
          + String.join(" ", Workload.RECIPES);

  private final Path root;
  private final boolean isMutants;

  /// Of recipes, or of mutants.
  private final List<String> names = new ArrayList<>();

  private long start;
  private int seeds;

  private Main(Arguments arguments) {
    root = Path.of(arguments.first("repository"));
    isMutants = arguments.isGiven("--mutants");
    if (!isMutants) {
      seeds = arguments.number("--seeds", 0, 1, Integer.MAX_VALUE);
      start = arguments.seed("--start", new SplittableRandom().nextInt(1_000_000_000));
    }
    for (String word : arguments.rest()) {
      if (isMutants || Workload.RECIPES.contains(word)) {
        names.add(word);
      } else {
        start = Arguments.parseNumber("SEED", word, Long.MIN_VALUE, Long.MAX_VALUE);
        seeds = Math.max(1, seeds);
      }
    }
    if (!isMutants && seeds == 0) {
      throw new IllegalArgumentException("which seed, or how many?");
    }
  }

  /// @param arguments the top directory of the repository, and then the user's arguments
  public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
    Main main = Arguments.readOrExit(arguments, USAGE, Main::new);
    try {
      boolean hasPassed = main.isMutants ? RecipeMutants.run(main.root, main.names) : main.run();
      System.exit(hasPassed ? 0 : 1);
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage());
      System.exit(2);
    }
  }

  private boolean run() {
    long startNanos = System.nanoTime();
    List<String> chosen = names.isEmpty() ? Workload.RECIPES : names.stream().distinct().toList();
    Coverage coverage = new Coverage();
    int failed = 0;
    System.out.println("the first seed is " + start);
    for (long seed = start; seed < start + seeds; seed++) {
      Journal journal = FaultRun.embedded(seed, chosen);
      coverage.add(journal);
      if (seeds == 1) {
        System.out.print(journal.findings().isEmpty() ? journal.history() : journal.historyOfFindings());
      }
      if (!journal.findings().isEmpty()) {
        failed++;
        Set<String> rules = new HashSet<>();
        journal.findings().stream().filter(finding -> rules.add(finding.rule())).forEach(System.out::println);
        System.out.println("repeat with: bin/recipe-faults " + seed + " " + String.join(" ", names));
      }
    }
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
    System.out.printf("%s%d seeds, %d with findings, %d s%n", coverage, seeds, failed, seconds);
    return failed == 0;
  }
}

package dev.kvorum.recipefaults;

import dev.kvorum.recipefaults.process.Journal;
import dev.kvorum.recipefaults.workload.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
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

  private final List<String> recipes = new ArrayList<>();
  private long start = new SplittableRandom().nextInt(1_000_000_000);
  private int seeds;

  private Main() {}

  /// @param arguments the top directory of the repository, and then the user's arguments
  public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
    List<String> words = new ArrayList<>(List.of(arguments));
    Path root = Path.of(words.removeFirst());
    if (words.contains("--help")) {
      System.out.println(USAGE);
      return;
    }
    try {
      boolean hasPassed = words.remove("--mutants") ? RecipeMutants.run(root, words) : parse(words).run();
      System.exit(hasPassed ? 0 : 1);
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage());
      System.exit(2);
    }
  }

  private static Main parse(List<String> words) {
    Main main = new Main();
    for (Iterator<String> rest = words.iterator(); rest.hasNext(); ) {
      String word = rest.next();
      if (word.equals("--seeds") && rest.hasNext()) {
        main.seeds = number(rest.next());
      } else if (word.equals("--start") && rest.hasNext()) {
        main.start = number(rest.next());
      } else if (Workload.RECIPES.contains(word)) {
        main.recipes.add(word);
      } else {
        main.start = number(word);
        main.seeds = Math.max(1, main.seeds);
      }
    }
    if (main.seeds <= 0) {
      throw new IllegalArgumentException(USAGE);
    }
    return main;
  }

  private static int number(String word) {
    try {
      return Integer.parseInt(word);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("unexpected argument: " + word + "\n" + USAGE, e);
    }
  }

  private boolean run() {
    long startNanos = System.nanoTime();
    List<String> chosen = recipes.isEmpty() ? Workload.RECIPES : recipes.stream().distinct().toList();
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
        System.out.println("repeat with: bin/recipe-faults " + seed + " " + String.join(" ", recipes));
      }
    }
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
    System.out.printf("%s%d seeds, %d with findings, %d s%n", coverage, seeds, failed, seconds);
    return failed == 0;
  }
}

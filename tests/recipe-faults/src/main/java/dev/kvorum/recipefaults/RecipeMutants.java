package dev.kvorum.recipefaults;

import dev.kvorum.recipefaults.process.Journal;
import dev.kvorum.recipefaults.workload.Workload;
import dev.kvorum.sim.mutant.Mutant;
import dev.kvorum.sim.mutant.Planted;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// Plants defects in the sources of the recipes and the client, one at a time, and runs seeds against each.
///
/// A mutant counts as found only if the rule that it names reports it, on a seed that passes without the mutant.
public final class RecipeMutants {
  private static final String LIST = "tests/recipe-faults/mutants.txt";
  private static final int SEEDS_MAX = 200;

  private RecipeMutants() {}

  static List<Mutant> read(Path root) throws IOException {
    return Mutant.read(root.resolve(LIST));
  }

  /// Such as `mutex/exclusion`.
  static String rule(Mutant mutant) {
    return mutant.about().split(":")[0];
  }

  static String recipe(String rule) {
    return rule.split("/")[0];
  }

  /// @param names none for all mutants
  /// @return whether all were found
  static boolean run(Path root, List<String> names) throws IOException, ReflectiveOperationException {
    List<Mutant> mutants = read(root).stream().filter(each -> names.isEmpty() || names.contains(each.name())).toList();
    if (mutants.size() < Set.copyOf(names).size()) {
      throw new IllegalArgumentException(LIST + " does not have all of " + names);
    }
    int missed = 0;
    for (Mutant mutant : mutants) {
      int seed = search(mutant, root);
      boolean isFound = seed > 0 && runSeed(seed, rule(mutant)).isEmpty();
      String failure = seed > 0 ? "SEED " + seed + " ALSO FAILS WITHOUT THE MUTANT" : "NOT FOUND";
      System.out.printf("%-36s %-28s %s%n", mutant.name(), rule(mutant), isFound ? "seed " + seed : failure);
      missed += isFound ? 0 : 1;
    }
    System.out.printf("%d mutants, %d not found%n", mutants.size(), missed);
    return missed == 0;
  }

  private static int search(Mutant mutant, Path root) throws IOException, ReflectiveOperationException {
    try (Planted planted = Planted.plant(mutant, root);
        URLClassLoader loader = planted.newClassLoader()) {
      Class<?> mutated = loader.loadClass(RecipeMutants.class.getName());
      return (int) mutated.getMethod("firstSeedThatBreaks", String.class).invoke(null, rule(mutant));
    }
  }

  /// Runs in the class loader of a mutant. @return 0 if no seed does
  public static int firstSeedThatBreaks(String rule) {
    return IntStream.rangeClosed(1, SEEDS_MAX).filter(seed -> runSeed(seed, rule).contains(rule)).findFirst().orElse(0);
  }

  /// @return the rules that were broken
  private static List<String> runSeed(int seed, String rule) {
    List<String> recipes = Workload.RECIPES.contains(recipe(rule)) ? List.of(recipe(rule)) : Workload.RECIPES;
    return FaultRun.embedded(seed, recipes).findings().stream().map(Journal.Finding::rule).toList();
  }
}

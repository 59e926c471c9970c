package dev.kvorum.recipefaults;

import dev.kvorum.recipefaults.process.Journal;
import dev.kvorum.recipefaults.workload.Workload;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The counts of several runs. They show that the runs had work for the judges, and faults that took effect.
public final class Coverage {
  /// What a few seeds with all recipes must contain.
  private static final List<String> SITUATIONS =
      List.of(
          "faults: member kill", "faults: member pause", "faults: member partition", "faults: process kill",
          "faults: process pause", "faults: process partition", "faults: client close", "faults: compaction",
          "faults: revoked lease", "faults: deleted key", "faults: lost request", "faults: lost response",
          "faults: late request", "faults: late response", "faults: request after failure",
          "registration: registered again", "mutex: refused writes", "read-write-lock: refused writes",
          "read-write-lock: shared holds", "semaphore: refused writes", "semaphore: shared holds",
          "leader: refused writes", "barrier: waits", "counter: unknown outcomes", "queue: lost claims",
          "queue: redeliveries");

  private final Map<String, Long> counts = new TreeMap<>();

  public void add(Journal journal) {
    journal.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
  }

  /// The recipes whose judge had nothing to check.
  public List<String> uncheckedRecipes() {
    return Workload.RECIPES.stream().filter(recipe -> !counts.containsKey(recipe + ": checked")).toList();
  }

  public List<String> missingSituations() {
    return SITUATIONS.stream().filter(situation -> !counts.containsKey(situation)).toList();
  }

  @Override
  public String toString() {
    return counts.entrySet().stream()
        .map(count -> String.format(Locale.ROOT, "%,10d %s%n", count.getValue(), count.getKey()))
        .collect(Collectors.joining());
  }
}

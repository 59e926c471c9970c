package dev.kvorum.interop.twin;

import static dev.kvorum.testing.Arguments.word;

import dev.kvorum.interop.twin.Frequencies.Count;
import dev.kvorum.rig.Commands;
import dev.kvorum.testing.Arguments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;

/// What `bin/trial twin` starts. The first arguments are the repository and the directory of `interop/build-etcd`.
final class Main {
  private final List<Integer> found = new ArrayList<>();
  private final List<Integer> unfinished = new ArrayList<>();

  private Main() {}

  public static void main(String[] arguments) throws IOException {
    System.exit(new Main().run(Arguments.readOrExit(arguments, Options.USAGE, Options::parse)) ? 0 : 1);
  }

  private boolean run(Options options) throws IOException {
    System.out.println("seed " + options.scenarios().getFirst().seed());
    if (options.onlyLists()) {
      options.scenarios().forEach(System.out::println);
      return true;
    }
    Files.createDirectories(options.directory());
    for (Scenario scenario : options.scenarios()) {
      System.out.println(scenario);
      Path directory = Files.createTempDirectory(options.directory(), "twin-" + scenario.number() + "-");
      if (play(options.trial(), scenario, directory)) {
        Commands.delete(directory);
      } else {
        System.out.printf("  again: bin/trial twin --seed %d --scenario %d%n", scenario.seed(), scenario.number());
        System.out.println("  logs and data: " + directory);
      }
    }
    System.out.printf(
        "%d scenarios; with findings: %s; not played to the end: %s%n", options.scenarios().size(), found, unfinished);
    return found.isEmpty() && unfinished.isEmpty();
  }

  /// @return whether nothing is left to examine. An unclear harm can be a rare fault, which a replay may not show again
  private boolean play(TwinTrial trial, Scenario scenario, Path directory) throws IOException {
    long startNanos = System.nanoTime();
    TwinTrial.Result result;
    try {
      result = trial.run(scenario, directory);
    } catch (CompletionException e) {
      System.out.println("  NOT PLAYED TO THE END: " + e.getCause());
      unfinished.add(scenario.number());
      return false;
    }
    Map<Finding, String> labels = new LinkedHashMap<>();
    for (Finding one : result.accepted()) {
      labels.put(one, "accepted as " + word(AcceptedDifference.of(scenario, one).orElseThrow()));
    }
    result.unclear().forEach(count -> labels.put(count.finding(), "unclear " + frequency(count)));
    result.findings().forEach(count -> labels.put(count.finding(), "FOUND " + frequency(count)));
    print(labels);
    if (!result.findings().isEmpty()) {
      found.add(scenario.number());
    }
    long seconds = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
    System.out.printf("  findings: %d, plays: %d, seconds: %d%n", result.findings().size(), result.plays(), seconds);
    return result.findings().isEmpty() && result.unclear().isEmpty();
  }

  private static String frequency(Count count) {
    return "(%d to %d in %d plays)".formatted(count.onlyHere(), count.onlyOnEtcd(), count.plays());
  }

  /// Findings of one sort and label share a line, which has the detail of the first.
  private static void print(Map<Finding, String> labels) {
    Map<String, List<Finding>> sorts = new LinkedHashMap<>();
    labels.forEach(
        (finding, label) -> sorts.computeIfAbsent(label + ": " + finding.sort(), _ -> new ArrayList<>()).add(finding));
    sorts.forEach(
        (sort, same) -> {
          List<String> owners = same.stream().map(finding -> finding.activity().owner()).toList();
          System.out.printf("  %s: %s (%s)%n", sort, String.join(" ", owners), same.getFirst().detail());
        });
  }
}

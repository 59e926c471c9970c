package dev.kvorum.interop.twin;

import dev.kvorum.interop.twin.Scenario.Severity;
import dev.kvorum.interop.twin.Scenario.Target;
import dev.kvorum.rig.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The command line of `bin/trial twin`.
record Options(TwinTrial trial, List<Scenario> scenarios, Path directory) {
  static final String USAGE =
      """
      usage: bin/trial twin [options]

        --seed N            draws the scenarios
        --scenario N        the number of the first scenario (0)
        --times N           how many scenarios (60; 30 with --pressure; 1 with --scenario or a selection)
        --pressure all      draws scenarios with a load that needs much memory
        --plays N           how many plays of a scenario must have a finding (5)
        --server PATH       the server on trial (bin/etcd); "etcd" plays etcd against itself
        --etcd PATH         the server to compare with (that of interop/build-etcd)
        --directory PATH    for data and logs, kept when something is found (build/trial)

      These select scenarios, and skip the others:
        --fault %s
        --target %s
        --severity %s
        --load %s
        --pressure %s
      """
          .formatted(
              words(Fault.values()),
              words(Target.values()),
              words(Severity.values()),
              words(Load.values()),
              words(Pressure.Kind.values()));

  /// A selection that none of this many consecutive scenarios meets is refused.
  private static final int SEARCH_LIMIT = 100_000;

  private static String words(Enum<?>[] constants) {
    return String.join("|", Arrays.stream(constants).map(Scenario::word).toList());
  }

  /// @throws IllegalArgumentException with a text for the user
  static Options parse(Path root, Path tools, List<String> words) {
    Map<String, String> given = new HashMap<>();
    for (int i = 0; i < words.size(); i += 2) {
      if (i + 1 == words.size()) {
        throw new IllegalArgumentException(words.get(i) + " needs a value");
      }
      given.put(words.get(i), words.get(i + 1));
    }
    boolean hasPressure = given.containsKey("--pressure");
    given.remove("--pressure", "all");
    boolean isNarrow =
        Stream.of("--scenario", "--fault", "--target", "--severity", "--load", "--pressure")
            .anyMatch(given::containsKey);
    Predicate<Scenario> isSelected =
        selection(given.remove("--fault"), Fault.values(), Scenario::fault)
            .and(selection(given.remove("--target"), Target.values(), Scenario::target))
            .and(selection(given.remove("--severity"), Severity.values(), Scenario::severity))
            .and(selection(given.remove("--load"), Load.values(), Scenario::load))
            .and(selection(given.remove("--pressure"), Pressure.Kind.values(), Options::kindOfPressure));
    int seed = number(given, "--seed", 0, new SplittableRandom().nextInt(1_000_000_000));
    List<Scenario> scenarios =
        IntStream.iterate(number(given, "--scenario", 0, 0), number -> number + 1)
            .limit(SEARCH_LIMIT)
            .mapToObj(number -> hasPressure ? PressureScenarios.draw(seed, number) : Scenario.draw(seed, number))
            .filter(isSelected)
            .limit(number(given, "--times", 1, isNarrow ? 1 : hasPressure ? 30 : 60))
            .toList();
    if (scenarios.isEmpty()) {
      throw new IllegalArgumentException("there is no such scenario");
    }
    Program etcd = program(given.remove("--etcd"), tools.resolve("etcd"));
    String path = given.remove("--server");
    Program server = "etcd".equals(path) ? etcd : program(path, root.resolve("bin/etcd"));
    int plays = number(given, "--plays", 1, TwinTrial.PLAYS);
    String directory = given.remove("--directory");
    if (!given.isEmpty()) {
      throw new IllegalArgumentException("not understood: " + String.join(" ", given.keySet()));
    }
    return new Options(
        new TwinTrial(root, tools, etcd, server, plays),
        scenarios,
        directory == null ? root.resolve("build/trial") : Path.of(directory).toAbsolutePath());
  }

  private static Pressure.Kind kindOfPressure(Scenario scenario) {
    return Objects.requireNonNull(scenario.pressure()).kind();
  }

  private static Predicate<Scenario> selection(
      @Nullable String word, Enum<?>[] constants, Function<Scenario, Enum<?>> property) {
    if (word != null && Arrays.stream(constants).map(Scenario::word).noneMatch(word::equals)) {
      throw new IllegalArgumentException(word + " is none of " + words(constants));
    }
    return scenario -> word == null || word.equals(Scenario.word(property.apply(scenario)));
  }

  private static int number(Map<String, String> given, String option, int min, int otherwise) {
    String text = given.remove(option);
    if (text != null && (!text.matches("\\d{1,9}") || Integer.parseInt(text) < min)) {
      throw new IllegalArgumentException(option + " takes a number from " + min + " to 999999999, not " + text);
    }
    return text == null ? otherwise : Integer.parseInt(text);
  }

  private static Program program(@Nullable String given, Path otherwise) {
    Path path = given == null ? otherwise : Path.of(given).toAbsolutePath();
    if (!Files.exists(path)) {
      throw new IllegalArgumentException("there is no " + path);
    }
    return new Program(path.toString(), path);
  }
}

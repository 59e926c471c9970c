package dev.kvorum.interop.twin;

import dev.kvorum.interop.twin.Scenario.Severity;
import dev.kvorum.interop.twin.Scenario.Target;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Arguments;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The command line of `bin/trial twin`.
record Options(TwinTrial trial, List<Scenario> scenarios, Path directory, boolean onlyLists) {
  static final String USAGE =
      """
      usage: bin/trial twin [options]

        --seed N            draws the scenarios
        --scenario N        the number of the first scenario (0)
        --times N           how many scenarios (105; 1 with --scenario or a selection)
        --list              prints the scenarios, and plays none
        --plays N           the most plays of a scenario, up to 10 (10); with 3 or fewer, a finding must be in each
        --server PATH       the server on trial (bin/etcd); "etcd" plays etcd against itself
        --etcd PATH         the server to compare with (that of interop/build-etcd)
        --directory PATH    for data and logs, kept when something is found (build/trial)

      These select scenarios, and skip the others:
        --family %s
        --route %s
        --fault %s
        --target %s
        --severity %s
        --load %s
      """
          .formatted(
              words(Family.values()),
              words(Route.values()),
              words(Fault.values()),
              words(Target.values()),
              words(Severity.values()),
              words(Load.values()));

  /// A selection that none of this many consecutive scenarios meets is refused.
  private static final int SEARCH_LIMIT = 100_000;

  private static final int NUMBER_MAX = 999_999_999;

  private static String words(Enum<?>[] constants) {
    return String.join("|", Arrays.stream(constants).map(Arguments::word).toList());
  }

  /// The first words are the repository and the directory of `interop/build-etcd`.
  static Options parse(Arguments arguments) {
    Path root = Path.of(arguments.first("repository"));
    Path tools = Path.of(arguments.first("tools"));
    boolean isNarrow =
        Stream.of("--scenario", "--family", "--route", "--fault", "--target", "--severity", "--load")
            .anyMatch(arguments::has);
    Predicate<Scenario> isSelected =
        selection(arguments, "--family", Family.values(), Scenario::family)
            .and(selection(arguments, "--route", Route.values(), scenario -> scenario.setting().route()))
            .and(selection(arguments, "--fault", Fault.values(), Scenario::fault))
            .and(selection(arguments, "--target", Target.values(), Scenario::target))
            .and(selection(arguments, "--severity", Severity.values(), Scenario::severity))
            .and(selection(arguments, "--load", Load.values(), Scenario::load));
    int seed = arguments.number("--seed", new SplittableRandom().nextInt(NUMBER_MAX), 0, NUMBER_MAX);
    List<Scenario> scenarios =
        IntStream.iterate(arguments.number("--scenario", 0, 0, NUMBER_MAX), number -> number + 1)
            .limit(SEARCH_LIMIT)
            .mapToObj(number -> Scenarios.draw(seed, number))
            .filter(isSelected)
            .limit(arguments.number("--times", isNarrow ? 1 : 5 * Scenarios.ROUND, 1, NUMBER_MAX))
            .toList();
    if (scenarios.isEmpty()) {
      throw new IllegalArgumentException("there is no such scenario");
    }
    Program etcd = program(arguments.path("--etcd", tools.resolve("etcd")));
    String server = arguments.text("--server", root.resolve("bin/etcd").toString());
    int plays = arguments.number("--plays", Frequencies.PLAYS_MAX, 1, Frequencies.PLAYS_MAX);
    return new Options(
        new TwinTrial(root, tools, etcd, server.equals("etcd") ? etcd : program(Path.of(server)), plays),
        scenarios,
        arguments.path("--directory", root.resolve("build/trial")),
        arguments.isGiven("--list"));
  }

  private static <E extends Enum<E>> Predicate<Scenario> selection(
      Arguments arguments, String option, E[] constants, Function<Scenario, E> property) {
    List<E> chosen = arguments.choices(option, List.of(constants));
    return scenario -> chosen.contains(property.apply(scenario));
  }

  private static Program program(Path given) {
    Path path = given.toAbsolutePath();
    if (!Files.exists(path)) {
      throw new IllegalArgumentException("there is no " + path);
    }
    return new Program(path.toString(), path);
  }
}

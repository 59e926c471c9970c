package dev.kvorum.fuzz;

import dev.kvorum.testing.Arguments;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;

/// What `bin/fuzz` starts.
final class Main {
  private static final String USAGE =
      """
      usage: bin/fuzz TARGET|all [--seconds N] [--seed S]    fuzzes for N seconds in all (60)
             bin/fuzz replay TARGET FILE...                  runs inputs once each
             bin/fuzz list                                   names the targets""";

  private Main() {}

  public static void main(String[] arguments) throws Exception {
    System.exit(Arguments.readOrExit(arguments, USAGE, Main::parse).call() ? 0 : 1);
  }

  /// The result tells whether nothing was found.
  private static Callable<Boolean> parse(Arguments arguments) {
    String command = arguments.first("target");
    if (command.equals("list")) {
      return Main::list;
    }
    if (command.equals("replay")) {
      Target target = Targets.named(arguments.first("target"));
      List<String> files = arguments.rest();
      return () -> replay(target, files);
    }
    double seconds = arguments.decimal("--seconds", 60, 0, 1e9);
    long seed = arguments.seed("--seed", new SplittableRandom().nextInt(Integer.MAX_VALUE));
    return () -> fuzz(command.equals("all") ? Targets.names() : List.of(command), seconds, seed);
  }

  private static boolean list() {
    Targets.names().forEach(System.out::println);
    return true;
  }

  private static boolean replay(Target target, List<String> files) throws Exception {
    for (String file : files) {
      Driver.run(target, Files.readAllBytes(Path.of(file)));
      System.out.println(file + ": well");
    }
    return true;
  }

  private static boolean fuzz(List<String> targets, double seconds, long seed) throws Exception {
    System.out.println("seed " + seed);
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    Campaign campaign = new Campaign(
        java, System.getProperty("java.class.path"), Path.of(System.getProperty("fuzz.directory")), System.out);
    return campaign.run(targets, seconds, seed, 1).stream().allMatch(Campaign.Outcome::isClean);
  }
}

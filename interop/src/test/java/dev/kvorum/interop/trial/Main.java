package dev.kvorum.interop.trial;

import dev.kvorum.rig.Commands;
import dev.kvorum.rig.Program;
import dev.kvorum.rig.RigException;
import dev.kvorum.sim.Finding;
import dev.kvorum.testing.Arguments;
import dev.kvorum.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;

/// What `bin/trial` starts, with the repository as first argument.
final class Main {
  private Main() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Options options = Arguments.readOrExit(arguments, Options.usage(), Options::parse);
    System.out.println("seed " + options.seed());
    boolean isWell = true;
    for (Program program : options.sides()) {
      isWell &= isWell(options, program);
    }
    System.exit(isWell ? 0 : 1);
  }

  private static boolean isWell(Options options, Program program) throws IOException, InterruptedException {
    Files.createDirectories(options.directory());
    Path directory = Files.createTempDirectory(options.directory(), options.kind().word() + "-");
    Trial.Stage stage =
        new Trial.Stage(
            directory,
            options.seed(),
            new SplittableRandom(options.seed()),
            options.members(),
            options.times(),
            options.conditions(),
            program,
            options.etcd(),
            options.tools());
    try {
      System.out.printf("%s, %d members: %s%n", program, options.members(), options.kind().trial.run(stage));
      Commands.delete(directory);
      return true;
    } catch (Finding.Found | RigException | Await.Timeout e) {
      System.out.printf("%s, %d members: FOUND: %s%n", program, options.members(), e.getMessage());
      System.out.println("  logs and data: " + directory);
      return false;
    }
  }
}

package dev.kvorum.utl;

import dev.kvorum.cli.Program;
import dev.kvorum.cli.Terminal;
import dev.kvorum.env.NativeText;

/// The program behind `bin/etcdutl`.
public final class Main {
  private Main() {}

  public static void main(String... words) {
    Runtime.getRuntime().halt(program().run(NativeText.words(words), Terminal.ofProcess()));
  }

  static Program program() {
    // named here, not by the launcher: any other would fill the output with lines of its own
    System.setProperty("slf4j.provider", "dev.kvorum.utl.log.ConsoleLogs");
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    return new Program(Commands.TOOL, Etcdutl::run);
  }
}

package dev.kvorum.ctl;

import dev.kvorum.env.ChildProcess;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.Map;

/// A command that the JDK starts, where [dev.kvorum.env.Linux#start] is not available. It gets no descriptor above 2,
/// and inherits the signals that this process ignores.
record PortableChild(Process process) implements ChildProcess {
  /// The command has an empty stdin, and the stdout and stderr of this process.
  static PortableChild start(String file, List<String> arguments, Map<String, String> environment) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(file).inheritIO().redirectInput(Redirect.DISCARD.file());
    builder.command().addAll(arguments);
    try {
      builder.environment().clear();
      builder.environment().putAll(environment);
      return new PortableChild(builder.start());
    } catch (IllegalArgumentException e) {
      throw new IOException("invalid argument", e); // a zero byte in a variable
    }
  }

  @Override
  public int pid() {
    return (int) process.pid();
  }

  @Override
  public int waitFor() {
    return process.onExit().join().exitValue();
  }
}

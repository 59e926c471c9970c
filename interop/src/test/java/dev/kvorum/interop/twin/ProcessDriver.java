package dev.kvorum.interop.twin;

import dev.kvorum.rig.ChildProcess;
import dev.kvorum.rig.Commands;
import dev.kvorum.rig.RigException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/// A driver in another language. Its process reads lines `NUMBER ENDPOINTS COMMAND`, writes lines `NUMBER OUTCOME
/// TEXT`, and ends with its input.
final class ProcessDriver implements Driver {
  private final Process process;
  private final Path log;
  private final Map<String, Replies> commands = new ConcurrentHashMap<>();

  /// @param log gets the standard error of the process
  ProcessDriver(List<String> commandLine, Map<String, String> variables, Path log) {
    this.log = log;
    ProcessBuilder builder = Commands.builder(commandLine).redirectErrorStream(false).redirectError(log.toFile());
    builder.environment().putAll(variables);
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread.ofPlatform().daemon().start(() -> process.inputReader(StandardCharsets.UTF_8).lines().forEach(this::reply));
  }

  private void reply(String line) {
    String[] words = (line + " ").split(" ", 3);
    Objects.requireNonNull(commands.get(words[0]), line).accept(words[1], words[2].strip());
  }

  @Override
  public synchronized void send(String endpoints, String command, Replies replies) {
    String number = Integer.toString(commands.size());
    commands.put(number, replies);
    try {
      process.outputWriter(StandardCharsets.UTF_8).append(number + " " + endpoints + " " + command + "\n").flush();
    } catch (IOException e) {
      throw new RigException("a client has ended: " + log + "\n" + new ChildProcess("client", log).logTail());
    }
  }

  @Override
  public void close() {
    process.toHandle().destroyForcibly(); // leaves the output open for its reader
  }
}

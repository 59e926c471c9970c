package dev.kvorum.bench.load;

import dev.kvorum.rig.Node;
import dev.kvorum.testing.Await;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A running program of `interop/go/cmd` that uses etcd's Go client: `steady`, or `neighbours`, which needs only
/// [#ask]. The programs' documentation describes the commands.
public final class GoClient implements AutoCloseable {
  /// The puts that were due during one phase.
  ///
  /// @param p50Millis like the other latencies, of the puts that succeeded; NaN if all failed
  /// @param firstError empty if no put failed
  public record Puts(long due, long failed, double p50Millis, double p99Millis, double maxMillis, String firstError) {
    public static Puts parse(String line) {
      String[] fields = line.split("\t", 6);
      return new Puts(
          Long.parseLong(fields[0]),
          Long.parseLong(fields[1]),
          Double.parseDouble(fields[2]),
          Double.parseDouble(fields[3]),
          Double.parseDouble(fields[4]),
          fields[5]);
    }
  }

  /// Clients that connected at the same time.
  ///
  /// @param firstError empty if no stream was lost
  public record Crowd(long lostStreams, double allServedMillis, String firstError) {
    public static Crowd parse(String line) {
      String[] fields = line.split("\t", 3);
      return new Crowd(Long.parseLong(fields[0]), Double.parseDouble(fields[1]), fields[2]);
    }
  }

  /// Long enough for a first start that compiles, or for a small CPU quota.
  private static final Duration START_LIMIT = Duration.ofMinutes(10);

  private final Process process;
  private final BufferedWriter commands;
  private final BufferedReader answers;

  /// Builds the program in the repository `root`, and returns its path.
  public static Path build(Path root, String name) throws IOException, InterruptedException {
    Path program = root.resolve("bench/target/" + name).toAbsolutePath();
    ProcessBuilder build = new ProcessBuilder("go", "build", "-o", program.toString(), "./cmd/" + name);
    if (build.directory(root.resolve("interop/go").toFile()).inheritIO().start().waitFor() != 0) {
      throw new IOException("go build failed; this benchmark needs Go");
    }
    return program;
  }

  /// Starts the program, and waits until it is ready for commands.
  public GoClient(List<String> commandLine) throws IOException {
    process = new ProcessBuilder(commandLine).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    commands = process.outputWriter();
    answers = process.inputReader();
    readAnswer();
  }

  /// Returns when the first of these members is healthy.
  public void awaitAnyHealthy(List<Node> members) throws IOException {
    send("healthy " + String.join(" ", members.stream().map(Node::clientUrl).toList()));
    Await.until(
        () -> "one of " + members + " is healthy",
        START_LIMIT,
        () -> {
          members.forEach(Node::requireNotEnded);
          return answers.ready() || !process.isAlive();
        });
    readAnswer();
  }

  public String leaderUrl() throws IOException {
    return ask("leader");
  }

  /// Counts the puts that are due from now on under this name. The first phase starts the puts.
  public void beginPhase(String name) throws IOException {
    ask("phase " + name);
  }

  /// Returns when every put has been answered or has failed.
  public void stopPuts() throws IOException {
    ask("stop");
  }

  /// Call [#stopPuts] first.
  public Puts puts(String phase) throws IOException {
    return Puts.parse(ask("result " + phase));
  }

  /// Returns when all clients have been served.
  public Crowd connectAtOnce(int clients) throws IOException {
    return Crowd.parse(ask("crowd " + clients));
  }

  /// Sends a command, and returns its answer.
  public String ask(String command) throws IOException {
    send(command);
    return readAnswer();
  }

  private void send(String command) throws IOException {
    commands.write(command + "\n");
    commands.flush();
  }

  private String readAnswer() throws IOException {
    String answer = answers.readLine();
    if (answer == null) {
      throw new IOException("the Go client has ended");
    }
    return answer;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}

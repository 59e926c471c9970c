package dev.kvorum.interop.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.interop.RealPrograms;
import dev.kvorum.testing.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// A process of `interop/go/cmd/recipes`, which describes the commands.
final class GoClient implements AutoCloseable {
  private final Process process;
  private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

  GoClient(String... endpoints) throws IOException {
    List<String> command = new ArrayList<>(List.of(endpoints));
    command.addFirst(RealPrograms.directory().resolve("recipes").toString());
    process = new ProcessBuilder(command).redirectErrorStream(true).start();
    Thread.ofPlatform().daemon().start(() -> process.inputReader(StandardCharsets.UTF_8).lines().forEach(lines::add));
  }

  /// Returns the answer, or `waiting` if the command is blocked.
  String send(String command) throws IOException, InterruptedException {
    process.outputWriter(StandardCharsets.UTF_8).append(command).append('\n').flush();
    return nextLine();
  }

  /// Runs a command that must succeed without waiting.
  void run(String command) throws IOException, InterruptedException {
    assertThat(send(command)).as(command).isEqualTo("ok");
  }

  String nextLine() throws InterruptedException {
    return Objects.requireNonNull(lines.poll(Await.LONG.toSeconds(), TimeUnit.SECONDS), "no answer from Go");
  }

  @Override
  public void close() {
    process.toHandle().destroyForcibly();
    process.onExit().join();
  }
}

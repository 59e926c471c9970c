package dev.kvorum.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// `restart`: how long a member with many keys takes until it is healthy, after a clean stop and after a kill. The data
/// directory is filled once, and both sides take turns on it.
final class RestartRounds {
  /// Keys that are put again before each stop.
  private static final int CHANGED_KEYS = 1_000;

  private final Large.Options options;
  private final List<Figures> ours = new ArrayList<>();
  private final List<Figures> other = new ArrayList<>();
  private boolean troubled;

  RestartRounds(Large.Options options) {
    this.options = options;
  }

  /// The exit status.
  int run() throws InterruptedException {
    Sides sides = options.sides();
    Path loader = Objects.requireNonNullElse(sides.ours(), sides.other());
    try (ServerProcess server = new ServerProcess("restart", loader, sides.site())) {
      server.allowLargeStore();
      server.start();
      new LargeStore(options, server).load();
      Thread.sleep(options.seconds() * 1_000L);
      System.out.printf("%n  %,d keys, a file of %,d MB%n", options.keys(), server.dbBytes() / 1_000_000);
      server.stop();
      sides.takeTurns(
          options.rounds(),
          (round, label, binary) -> measure(server, label, binary, ours),
          (round, label, binary) -> measure(server, label, binary, other));
    } catch (IOException e) {
      troubled = true;
      System.out.println("  the store could not be filled: " + e.getMessage());
    }
    System.out.println();
    System.out.print(Figures.tables(ours, other));
    return troubled ? 1 : 0;
  }

  private void measure(ServerProcess server, String label, Path binary, List<Figures> all)
      throws InterruptedException {
    System.out.printf("%n  %s%n", label);
    Figures figures = new Figures();
    all.add(figures);
    LargeStore store = new LargeStore(options, server);
    try {
      server.useProgram(binary);
      server.start();
      store.put(CHANGED_KEYS, options.keys() / CHANGED_KEYS);
      server.stop();
      figures.add("SIGTERM to exit", "s", server.stopSeconds());
      start(server, figures, "after a clean stop");
      store.put(CHANGED_KEYS, options.keys() / CHANGED_KEYS);
      server.kill();
      start(server, figures, "after a kill");
    } catch (IOException e) {
      troubled = true;
      System.out.println("  " + label + " could not be measured: " + e.getMessage());
    } finally {
      server.stop();
    }
  }

  private static void start(ServerProcess server, Figures figures, String when)
      throws IOException, InterruptedException {
    server.start();
    figures.add(when + ", to healthy", "s", server.readySeconds());
    figures.add(when + ", server CPU", "s", server.cpuSeconds());
    figures.add(when + ", memory without mapped files", "MB", server.anonymousBytes() / 1e6);
  }
}

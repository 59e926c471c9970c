package dev.kvorum.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// `bench/run cold-tls`: the cost of the first TLS handshakes and of the first large list, for a member that has just
/// restarted.
final class ColdTls {
  static final String COMMAND = "cold-tls";

  private static final int ROUNDS = 3;
  private static final int KEYS = 5_000;
  private static final int VALUE_BYTES = 10_000;
  private static final int HANDSHAKES = 100;

  private ColdTls() {}

  /// The exit status.
  static int run(Path root, String[] args) throws InterruptedException {
    return ClusterRounds.runCommand(root, args, 1, ROUNDS, (cluster, figures) -> measure(root, cluster, figures));
  }

  private static void measure(Path root, Cluster cluster, Figures figures) throws IOException, InterruptedException {
    ServerProcess member = cluster.leader();
    Path certificates = Files.createDirectory(member.directory().resolve("certificates"));
    cluster.useMutualTls(certificates);
    List<String> commandLine =
        List.of(
            GoClient.build(root, Steady.COMMAND).toString(),
            "-keys=" + KEYS,
            "-value-size=" + VALUE_BYTES,
            "-certificates=" + certificates,
            member.clientUrl());
    try (GoClient client = new GoClient(commandLine)) {
      member.startUnasked();
      client.ask("fill");
      member.stop();
      member.startUnasked(); // a health check would make the first handshake
      measureCommand(client, "handshakes " + HANDSHAKES, member, figures, HANDSHAKES + " handshakes");
      measureCommand(client, "list", member, figures, "first list");
    }
  }

  private static void measureCommand(GoClient client, String command, Server member, Figures figures, String name)
      throws IOException {
    double cpuBefore = member.cpuSeconds();
    long begun = System.nanoTime();
    client.ask(command);
    double seconds = (System.nanoTime() - begun) / 1e9;
    figures.add(name + ": server CPU", "s", member.cpuSeconds() - cpuBefore);
    figures.add(name + ": duration", "s", seconds);
  }
}

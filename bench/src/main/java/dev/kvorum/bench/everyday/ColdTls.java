package dev.kvorum.bench.everyday;

import dev.kvorum.bench.load.GoClient;
import dev.kvorum.bench.measure.Command;
import dev.kvorum.bench.measure.Figures;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.bench.measure.Rounds;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.TlsFiles;
import dev.kvorum.testing.Arguments;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// `bench/run cold-tls`: the cost of the first TLS handshakes and of the first large list, for a member that has just
/// restarted.
public final class ColdTls {
  private static final int ROUNDS = 3;
  private static final int KEYS = 5_000;
  private static final int VALUE_BYTES = 10_000;
  private static final int HANDSHAKES = 100;

  private ColdTls() {}

  public static Command parse(Path root, Arguments arguments) {
    return Rounds.parse(root, arguments, 1, ROUNDS, (cluster, figures) -> measure(root, cluster, figures));
  }

  private static void measure(Path root, MeasuredCluster cluster, Figures figures)
      throws IOException, InterruptedException {
    Node member = cluster.leader();
    cluster.useMutualTls(new TlsFiles(cluster.directory()));
    List<String> commandLine =
        List.of(
            GoClient.build(root, "steady").toString(),
            "-keys=" + KEYS,
            "-value-size=" + VALUE_BYTES,
            "-certificates=" + cluster.directory(),
            member.clientUrl());
    try (GoClient client = new GoClient(commandLine)) {
      cluster.startUnasked();
      client.ask("fill");
      cluster.stop();
      cluster.startUnasked(); // a health check would make the first handshake
      measureCommand(client, "handshakes " + HANDSHAKES, member, figures, HANDSHAKES + " handshakes");
      measureCommand(client, "list", member, figures, "first list");
    }
  }

  private static void measureCommand(GoClient client, String command, Node member, Figures figures, String name)
      throws IOException {
    double cpuBefore = member.cpuSeconds();
    long begun = System.nanoTime();
    client.ask(command);
    double seconds = (System.nanoTime() - begun) / 1e9;
    figures.add(name + ": server CPU", "s", member.cpuSeconds() - cpuBefore);
    figures.add(name + ": duration", "s", seconds);
  }
}

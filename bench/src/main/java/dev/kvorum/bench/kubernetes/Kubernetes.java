package dev.kvorum.bench.kubernetes;

import dev.kvorum.bench.measure.Command;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.bench.measure.Rounds;
import dev.kvorum.bench.measure.Sides;
import dev.kvorum.rig.TlsFiles;
import dev.kvorum.testing.Arguments;
import java.nio.file.Path;
import java.time.Duration;

/// `bench/run kubernetes`: three members with mutual TLS under the traffic of three API servers. See [KubeRound].
public record Kubernetes(int nodes, int warmupSeconds, int seconds, int rounds, Sides sides) implements Command {
  static final int MEMBERS = 3;
  static final int NODES_MIN = 50;
  static final int NODES_MAX = 1_000_000;
  static final Duration COMPACTION_INTERVAL = Duration.ofMinutes(5);

  public static Kubernetes parse(Path root, Arguments arguments) {
    return new Kubernetes(
        arguments.number("--nodes", 1_000, NODES_MIN, NODES_MAX),
        arguments.number("--warmup", 30, 3, 3_600),
        arguments.number("--seconds", 20, 5, 86_400),
        arguments.number("--rounds", 1, 1, 100),
        Sides.parse(root, arguments));
  }

  @Override
  public boolean run() throws InterruptedException {
    return Rounds.onNewClusters(sides, MEMBERS, rounds, (cluster, table) -> new KubeRound(this, cluster, table).run());
  }

  /// As kubeadm does, with an RSA key of 2,048 bits, but with a quota that is never reached.
  static void configure(MeasuredCluster cluster) {
    TlsFiles files = TlsFiles.selfSigned(cluster.directory(), "-keyalg", "RSA", "-keysize", "2048");
    cluster.useMutualTls(files, files.keyManagers());
    cluster.addFlags("--watch-progress-notify-interval=5s");
    cluster.allowLargeStore();
  }
}

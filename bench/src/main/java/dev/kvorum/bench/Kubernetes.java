package dev.kvorum.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// `bench/run kubernetes`: three members with mutual TLS under the traffic of three API servers. See [KubeRound].
final class Kubernetes {
  static final String COMMAND = "kubernetes";
  static final int MEMBERS = 3;
  static final int NODES_MIN = 50;
  static final int NODES_MAX = 1_000_000;
  static final Duration COMPACTION_INTERVAL = Duration.ofMinutes(5);

  /// The command line, checked.
  ///
  /// @param nodes of the only trial; 0 for a search
  /// @param firstNodes of the first trial of a search
  /// @param warmupSeconds before each trial
  record Options(int nodes, int firstNodes, int warmupSeconds, int seconds, int rounds, Sides sides) {
    static Options parse(Path root, String[] args) {
      Arguments arguments = new Arguments(args);
      int nodes = arguments.number("--nodes", 0, NODES_MIN, NODES_MAX);
      Options options =
          new Options(
              nodes,
              nodes == 0 ? arguments.number("--from", 1_000, NODES_MIN, NODES_MAX) : 0,
              arguments.number("--warmup", nodes == 0 ? 8 : 30, 3, 3_600),
              arguments.number("--seconds", 20, 5, 86_400),
              arguments.number("--rounds", 1, 1, 100),
              Sides.parse(root, arguments));
      arguments.mustBeUsedUp();
      return options;
    }
  }

  private Kubernetes() {}

  /// Returns the exit status.
  static int run(Options options) throws InterruptedException {
    ClusterRounds.Round round = (cluster, figures) -> new KubeRound(options, cluster, figures).run();
    return new ClusterRounds(options.sides(), MEMBERS, round).run(options.rounds());
  }

  /// As kubeadm does, but with a quota that is never reached.
  static void configure(Cluster cluster) throws IOException, InterruptedException {
    cluster.useMutualTls(Certificates.create());
    for (ServerProcess member : cluster.members()) {
      member.addFlags(List.of("--watch-progress-notify-interval=5s"));
      member.allowLargeStore();
    }
  }
}

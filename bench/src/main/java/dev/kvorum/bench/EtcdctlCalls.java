package dev.kvorum.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// `bench/run etcdctl`: the time of one `etcdctl put`. Each side uses the `etcdctl` beside its server.
final class EtcdctlCalls {
  static final String COMMAND = "etcdctl";

  private static final int CALLS = 21;
  private static final int ROUNDS = 3;

  private EtcdctlCalls() {}

  /// The exit status.
  static int run(Path root, String[] args) throws InterruptedException {
    return ClusterRounds.runCommand(root, args, 1, ROUNDS, EtcdctlCalls::measure);
  }

  private static void measure(Cluster cluster, Figures figures) throws IOException, InterruptedException {
    cluster.start();
    Path etcdctl = cluster.binary().resolveSibling("etcdctl");
    List<String> put = List.of("--endpoints", cluster.leader().clientUrl(), "put", "key", "value");
    double[] millis = new double[CALLS];
    for (int call = 0; call < CALLS; call++) {
      millis[call] = ToolRun.of(etcdctl, put, cluster.leader().directory(), null).seconds() * 1000;
    }
    figures.add("put", "ms", Report.median(millis));
  }
}

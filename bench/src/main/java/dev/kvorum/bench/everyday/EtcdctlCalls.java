package dev.kvorum.bench.everyday;

import dev.kvorum.bench.measure.Cell;
import dev.kvorum.bench.measure.Command;
import dev.kvorum.bench.measure.Figures;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.bench.measure.Rounds;
import dev.kvorum.bench.measure.ToolRun;
import dev.kvorum.testing.Arguments;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// `bench/run etcdctl`: the time of one `etcdctl put`. Each side uses the `etcdctl` beside its server.
public final class EtcdctlCalls {
  private static final int CALLS = 21;
  private static final int ROUNDS = 3;

  private EtcdctlCalls() {}

  public static Command parse(Path root, Arguments arguments) {
    return Rounds.parse(root, arguments, 1, ROUNDS, EtcdctlCalls::measure);
  }

  private static void measure(MeasuredCluster cluster, Figures figures) throws IOException, InterruptedException {
    cluster.start();
    Path etcdctl = cluster.side().binary().resolveSibling("etcdctl");
    List<String> put = List.of("--endpoints", cluster.leader().clientUrl(), "put", "key", "value");
    double[] millis = new double[CALLS];
    for (int call = 0; call < CALLS; call++) {
      millis[call] = ToolRun.of(etcdctl, put, cluster.directory(), null).seconds() * 1000;
    }
    figures.add("put", "ms", Cell.median(millis));
  }
}

package dev.kvorum.bench.kubernetes;

import dev.kvorum.bench.grpc.Endpoint;
import dev.kvorum.bench.measure.Figures;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.bench.measure.Work;
import dev.kvorum.rig.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;

/// Kills the leader under a [KubeLoad], and times its start. The caller compares the members with `store` afterwards.
record KubeKills(MeasuredCluster cluster, KubeStore store, int nodes, Figures figures) {
  private static final Duration TRAFFIC = Duration.ofSeconds(5);
  private static final Duration INTO_THE_WORK = Duration.ofMillis(300);

  /// One pod in so many is put again, so that the compaction has revisions to delete all over the file.
  private static final int PODS_PER_OVERWRITE = 100;

  void run() throws IOException, InterruptedException {
    killDuring("traffic", () -> Thread.sleep(TRAFFIC));
    killDuring("a snapshot", cluster::saveSnapshot);
    killDuring("a defragmentation", cluster::defragment);
    store.overwritePods(cluster.endpoint(), PODS_PER_OVERWRITE);
    long revision = cluster.revision();
    killDuring("a compaction", () -> cluster.compact(revision));
  }

  private void killDuring(String name, Work work) throws IOException, InterruptedException {
    Node leader = cluster.leader();
    KubeResults results = new KubeResults();
    List<Endpoint> members = cluster.nodes().stream().map(Endpoint::of).toList();
    FutureTask<Boolean> working =
        new FutureTask<>(
            () -> {
              work.run();
              return true;
            });
    try (KubeLoad load = new KubeLoad(members, cluster.revision(), nodes, store, results)) {
      load.start();
      Thread.sleep(TRAFFIC);
      Thread.ofPlatform().daemon().start(working);
      Thread.sleep(INTO_THE_WORK);
      if (working.isDone()) {
        throw new IOException(name + " ended before the kill; use more --megabytes");
      }
      if (results.failures() > 0) { // such as a compare with a write that the last kill has lost
        throw new IOException("before the kill during " + name + ": " + results.firstFailure());
      }
      leader.kill();
    }
    long begun = System.nanoTime();
    leader.start();
    cluster.awaitHealthy(leader);
    figures.add("healthy after a kill during " + name, "s", (System.nanoTime() - begun) / 1e9);
    cluster.findLeader();
  }
}

package dev.kvorum.interop.trial;

import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Http;
import dev.kvorum.rig.Node;
import dev.kvorum.testing.Await;
import io.grpc.StatusRuntimeException;
import java.util.SplittableRandom;

/// Outages of the store and leader kills, in a cluster under load. Each fault ends when the backup has caught up.
record BackupFaults(Cluster cluster, FaultyStore store, SampledLoad load) {
  static final int BUFFER_BYTES = 2 << 20;

  private static final int LARGE_VALUE_BYTES = 256 << 10;

  /// The only revisions that the backup may lack are between these two.
  record Outage(long shippedBefore, long shippedAfter) {}

  /// The members' buffers hold all entries of this outage.
  void shortOutage() {
    store.setAvailable(false);
    awaitFailure();
    store.setAvailable(true);
    awaitShipped();
  }

  /// The large values stay, so that each later snapshot takes a while to upload.
  ///
  /// @param outlastsRetries whether an upload must fail first. The S3 client retries for seconds
  Outage overflowingOutage(SplittableRandom random, boolean outlastsRetries) {
    long before = load.revision();
    awaitShipped();
    store.setAvailable(false);
    if (outlastsRetries) {
      awaitFailure();
    }
    for (int i = 0; i <= BUFFER_BYTES / LARGE_VALUE_BYTES; i++) {
      String key = "large" + i;
      Await.until("a put succeeds during the outage", () -> putLarge(key, random));
    }
    load.awaitSamples(2);
    for (Node node : cluster.nodes()) {
      double held = metric(node, "kvorum_backup_buffer_bytes");
      Backups.require(held <= BUFFER_BYTES, node + " buffers " + held + " bytes");
    }
    store.setAvailable(true);
    awaitShipped();
    load.awaitSamples(2); // the first sample may have begun earlier
    return new Outage(before, load.revision());
  }

  private boolean putLarge(String key, SplittableRandom random) {
    try {
      new RandomRequests(cluster.leader(), random).putLarge(key, LARGE_VALUE_BYTES);
      return true;
    } catch (StatusRuntimeException _) {
      return false; // a concurrent change of a user makes the request's auth revision old
    }
  }

  /// Successive rounds kill the leader during an upload, during a short outage, and at any moment.
  void killLeader(int round) {
    if (round % 3 == 1) {
      store.setAvailable(false);
      awaitFailure();
    }
    Node killed = round % 3 == 0 ? store.killDuringUpload(cluster) : cluster.leader();
    killed.kill();
    load.sendThrough(cluster.leader());
    killed.start();
    load.awaitSamples(2);
    store.setAvailable(true);
    Logins.awaitRoot(killed);
    awaitShipped();
  }

  private void awaitFailure() {
    double before = failures();
    Await.slowly("a member counts a failure of the store", () -> failures() > before);
    load.awaitSamples(2);
  }

  private double failures() {
    return cluster.nodes().stream().mapToDouble(node -> metric(node, "kvorum_backup_failures_total")).sum();
  }

  private void awaitShipped() {
    awaitShipped(cluster);
  }

  /// Waits until the leader's lag says that the moment of this call can be restored.
  static void awaitShipped(Cluster cluster) {
    long begunNanos = System.nanoTime();
    Await.slowly(
        "the backup catches up",
        () -> (System.nanoTime() - begunNanos) / 1e9 > metric(cluster.leader(), "kvorum_backup_lag_seconds"));
  }

  /// Waits for a snapshot that was taken after this call.
  static void awaitSnapshot(Cluster cluster) {
    double now = System.currentTimeMillis() / 1e3;
    Await.slowly(
        "a snapshot is saved", () -> metric(cluster.leader(), "kvorum_backup_last_snapshot_timestamp_seconds") > now);
  }

  private static double metric(Node node, String series) {
    return Http.metric(node.clientUrl(), series);
  }
}

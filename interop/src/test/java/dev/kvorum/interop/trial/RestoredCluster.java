package dev.kvorum.interop.trial;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchGrpc;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Node;
import dev.kvorum.sim.Finding;
import io.grpc.StatusException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// Replaces the data of all members with the latest moment of their backup. The members keep their command lines, and
/// so their cluster ID and their `--backup-url`.
record RestoredCluster(Cluster cluster, BackupTool tool) {
  /// The members must be stopped.
  ///
  /// @param last the final state of the old cluster
  /// @param ancestor the name of the old cluster's history
  void check(ServedState last, String ancestor) throws IOException {
    Map<String, String> before = tool.store().objects();
    cluster.nodes().forEach(Node::deleteData);
    cluster.nodes().parallelStream().forEach(node -> tool.restoreLatest(node, cluster));
    cluster.nodes().forEach(Node::start);
    for (Node node : cluster.nodes()) {
      last.requireEqualContent(ServedState.read(Logins.awaitRoot(node)), "the restored " + node);
      WatchResponse response = resumeWatch(node, last.revision() + 1);
      Backups.require(
          response.getCanceled() && response.getCompactRevision() > last.revision() + 1,
          node + " answers a watch of the old cluster with " + response);
    }
    new RandomRequests(cluster.leader(), new SplittableRandom(0)).putLarge("after the restore", 1);
    BackupFaults.awaitShipped(cluster);
    cluster.kill();

    Map<String, String> after = tool.store().objects();
    List<String> histories = after.keySet().stream().map(name -> name.replaceFirst("/.*", "")).distinct().toList();
    after.keySet().removeIf(name -> !name.startsWith(ancestor));
    Backups.require(after.equals(before), "the restored cluster has changed the objects of " + ancestor);
    String clusterId = ancestor.substring(0, ancestor.indexOf('-'));
    Backups.require(
        histories.size() == 2 && histories.stream().allMatch(name -> name.startsWith(clusterId)),
        "expected two histories of one cluster ID, but found " + histories);
  }

  /// @return the first response after the watch was created
  private static WatchResponse resumeWatch(Node node, long revision) {
    var watch = WatchGrpc.newBlockingV2Stub(Logins.withDeadline(node.channel())).watch();
    var create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("app0/0")).setStartRevision(revision);
    try {
      watch.write(WatchRequest.newBuilder().setCreateRequest(create).build());
      WatchResponse first = watch.read();
      return first.getCanceled() ? first : watch.read();
    } catch (StatusException | InterruptedException e) {
      throw new Finding.Found("old watches end", node + " does not cancel a watch of the old cluster: " + e);
    } finally {
      watch.cancel("checked", null);
    }
  }
}

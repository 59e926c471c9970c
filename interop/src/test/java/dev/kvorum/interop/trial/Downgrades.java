package dev.kvorum.interop.trial;

import dev.kvorum.api.etcdserverpb.DowngradeRequest.DowngradeAction;
import dev.kvorum.api.etcdserverpb.StatusResponse;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Await;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/// A cluster of ours, with one etcd 3.7 in it, is downgraded, becomes one of etcd 3.6 member by member, and comes back.
/// On the way back a new member of 3.6 joins ours: while a downgrade is under way, etcd refuses to join a cluster.
final class Downgrades implements Trial {
  private static final String OLDER = "3.6.0";
  private static final String NEWER = "3.7.0";

  @Override
  public String run(Stage stage) {
    List<Program> newer = new ArrayList<>(Collections.nCopies(stage.members() - 1, stage.program()));
    newer.add(new Program("etcd 3.7", stage.tool("etcd")));
    try (Cluster cluster = stage.start(newer);
        Load load = Load.begin(cluster, stage.random(), 30)) {
      awaitStorage(cluster, NEWER);
      enable(cluster);
      cluster.downgrade(DowngradeAction.CANCEL, "");
      awaitStorage(cluster, NEWER);
      for (int i = 0; i < stage.times(); i++) {
        enable(cluster);
        exchange(cluster, load, Collections.nCopies(stage.members(), stage.other()));
        await("the downgrade is over", cluster, status -> !status.getDowngradeInfo().getEnabled());
        exchange(cluster, load, newer.subList(0, newer.size() - 1));
        Node last = cluster.nodes().getLast();
        cluster.remove(last);
        last.close();
        cluster.add(stage.other(), false);
        load.requireEqualMembers();
        exchange(cluster, load, newer);
        awaitStorage(cluster, NEWER);
      }
      return "%d times from 3.7 to %s and back; %s".formatted(stage.times(), stage.other().version(), load.judge());
    }
  }

  private static void enable(Cluster cluster) {
    cluster.downgrade(DowngradeAction.VALIDATE, OLDER);
    cluster.downgrade(DowngradeAction.ENABLE, OLDER);
    awaitStorage(cluster, OLDER);
  }

  /// @param programs what the first members are to run
  private static void exchange(Cluster cluster, Load load, List<Program> programs) {
    for (int i = 0; i < programs.size(); i++) {
      Node node = cluster.nodes().get(i);
      if (!node.program().equals(programs.get(i))) {
        node.restartAs(programs.get(i));
      }
      cluster.lead(node);
      load.awaitWrites(20);
      load.requireEqualMembers();
    }
  }

  private static void awaitStorage(Cluster cluster, String version) {
    await("all store as " + version, cluster, status -> status.getStorageVersion().equals(version));
  }

  private static void await(String what, Cluster cluster, Predicate<StatusResponse> isSo) {
    Await.slowly(
        what,
        () -> cluster.nodes().stream().map(Node::status).allMatch(status -> status != null && isSo.test(status)));
  }
}

package dev.kvorum.interop.trial;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.etcdserverpb.ClusterGrpc.ClusterBlockingStub;
import dev.kvorum.api.etcdserverpb.MemberAddRequest;
import dev.kvorum.api.etcdserverpb.MemberPromoteRequest;
import dev.kvorum.api.etcdserverpb.MemberRemoveRequest;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.sim.Finding;
import dev.kvorum.testing.Await;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// A cluster grows from one member to the given size, shrinks to three, replaces a dead member, and adds a learner.
/// Invalid changes are refused with etcd's errors, and a removed member cannot return.
final class Growth implements Trial {
  @Override
  public String run(Stage stage) {
    Program program = stage.program();
    try (Cluster cluster = stage.start(List.of(program), "--snapshot-count=200",
            "--snapshot-catchup-entries=50");
        Load load = Load.begin(cluster, stage.random(), 30)) {
      requireRefusals(cluster);
      while (cluster.nodes().size() < stage.members()) {
        cluster.add(program, false);
        load.requireEqualMembers();
      }
      while (cluster.nodes().size() > 3) {
        requireStaysOut(cluster, cluster.leader());
      }

      Node dead = cluster.nodes().getFirst();
      dead.close();
      cluster.remove(dead);
      cluster.add(program, false);
      load.requireEqualMembers();

      Node learner = cluster.add(program, true);
      requireRefused(cluster, EtcdError.TOO_MANY_LEARNERS, stub -> stub.memberAdd(request("http://127.0.0.1:1", true)));
      cluster.promote(learner);
      load.requireEqualMembers();
      requireStaysOut(cluster, learner);
      return "grown from 1 member, shrunk to 3, one of them dead and replaced, a learner promoted and removed; "
          + load.judge();
    }
  }

  private static void requireRefusals(Cluster cluster) {
    Node member = cluster.nodes().getFirst();
    requireRefused(cluster, EtcdError.PEER_URL_EXIST, stub -> stub.memberAdd(request(member.peerUrl(), false)));
    requireRefused(cluster, EtcdError.MEMBER_BAD_URLS, stub -> stub.memberAdd(request("nowhere", false)));
    requireRefused(
        cluster,
        EtcdError.MEMBER_NOT_FOUND,
        stub -> stub.memberRemove(MemberRemoveRequest.newBuilder().setID(4711).build()));
    requireRefused(
        cluster,
        EtcdError.MEMBER_NOT_LEARNER,
        stub -> stub.memberPromote(MemberPromoteRequest.newBuilder().setID(member.id()).build()));
  }

  private static MemberAddRequest request(String peerUrl, boolean isLearner) {
    return MemberAddRequest.newBuilder().addPeerURLs(peerUrl).setIsLearner(isLearner).build();
  }

  private static void requireRefused(Cluster cluster, EtcdError error, Consumer<ClusterBlockingStub> ask) {
    String heard;
    try {
      ask.accept(Cluster.operator(cluster.leader()));
      heard = "yes";
    } catch (StatusRuntimeException e) {
      heard = String.valueOf(e.getStatus().getDescription());
    }
    if (!heard.equals(error.message())) {
      throw new Finding.Found("wrong changes are refused", "\"" + heard + "\" instead of \"" + error.message() + "\"");
    }
  }

  /// Removes `node`: its process ends by itself, and so does the next.
  private static void requireStaysOut(Cluster cluster, Node node) {
    cluster.remove(node);
    Duration limit = Duration.ofSeconds(30);
    Await.until(node + ", which was removed, ends", limit, node::hasEnded);
    node.start();
    Await.until(node + ", which was removed, ends again when it is started", limit, node::hasEnded);
    node.close();
  }
}

package dev.kvorum.sim.cluster;

import dev.kvorum.env.Bytes;
import dev.kvorum.sim.client.KvClient;
import dev.kvorum.sim.world.Scheduler;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// The last step of a self-healing run with three voters: the leader gets a changed [Canary] under valid checksums, and
/// reaches only a voter that has the right value and needs its database. Independent faults almost never lead there.
record WrongLeader(Cluster cluster, SplittableRandom random, KvClient client) {
  private static final long SECOND = 1_000_000_000L;
  private static final long WRITES_MAX = 100;

  /// Adds an entry to the log, and changes no key.
  private static final Request EMPTY_WRITE = Request.DeleteRange.of(Bytes.utf8("absent"), Bytes.EMPTY);

  /// Ends with a healed network.
  void play() {
    Node leader = cluster.leader();
    if (leader == null || cluster.voterMachines().size() != 3 || cluster.scenario().snapshotCount() > WRITES_MAX) {
      return;
    }
    List<Node> followers = new ArrayList<>(cluster.voterMachines());
    followers.remove(leader);
    cluster.isolate(followers.remove(random.nextInt(2)));
    writeUntilSnapshot(leader);
    if (new Volume(cluster, leader).changeCanaryAndChecksums()) {
      cluster.count("end: wrong leader");
      cluster.network().heal();
      cluster.isolate(followers.getFirst());
      leader.startAfter(0);
      pass(random.nextLong(20 * SECOND));
    }
    cluster.network().heal();
  }

  private void writeUntilSnapshot(Node leader) {
    List<Boolean> ended = new ArrayList<>();
    Scheduler scheduler = cluster.scheduler();
    scheduler.spawn(
        null,
        "writer",
        () -> {
          for (int i = 0; i <= cluster.scenario().snapshotCount(); i++) {
            client.insist(EMPTY_WRITE, leader, SECOND);
          }
          ended.add(true);
        });
    scheduler.runUntil(() -> !ended.isEmpty(), Long.MAX_VALUE);
    pass(SECOND);
  }

  private void pass(long nanos) {
    cluster.scheduler().runUntil(() -> cluster.finding() != null, cluster.scheduler().now() + nanos);
  }
}

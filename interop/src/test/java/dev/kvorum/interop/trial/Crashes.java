package dev.kvorum.interop.trial;

import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.api.etcdserverpb.StatusResponse;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Host;
import dev.kvorum.rig.Http;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.RigException;
import dev.kvorum.sim.Finding;
import dev.kvorum.testing.Await;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// Followers and leaders crash in turn and are started again at once, behind relays that hide the crash. Each time
/// the member must become ready, catch up, and hold the same keys as the others.
///
/// A leader keeps its log for 30 s after it has sent a database. The member that crashes is therefore always the last
/// round's leader, so that the next leader has to send a database again.
final class Crashes implements Trial {
  private static final List<String> FLAGS =
      List.of("--peer-auto-tls", "--snapshot-count=100", "--snapshot-catchup-entries=100");

  /// More than the leader's log holds with these flags.
  private static final int REVISIONS_BEYOND_LOG = 250;

  /// Compactions keep the database small, so that late rounds take as long as early ones.
  private static final int ROUNDS_PER_COMPACTION = 5;

  private static final int ROUNDS_PER_PROGRESS_LINE = 25;

  @Override
  public String run(Stage stage) {
    stage.requireThreeMembers();
    try (Cluster cluster = stage.cluster(FLAGS, _ -> Host.LOOPBACK)) {
      cluster.found(
          stage.programs(),
          node -> {
            node.usePeerTls();
            node.peerRelay();
            node.enableFailpoints();
          });
      try (SteadyWriter writer = new SteadyWriter(cluster.leader())) {
        return new Rounds(cluster, writer, stage.random()).run(stage.times());
      }
    }
  }

  private record Rounds(Cluster cluster, SteadyWriter writer, SplittableRandom random) {
    String run(int times) {
      List<Long> returnNanos = new ArrayList<>();
      for (int round = 1; round <= times; round++) {
        try {
          returnNanos.add(play(round));
        } catch (Finding.Found | RigException | Await.Timeout e) {
          throw new Finding.Found("round " + round, String.valueOf(e.getMessage()));
        }
        if (round % ROUNDS_PER_PROGRESS_LINE == 0) {
          System.out.printf("%d rounds; back after %s%n", round, Outages.of(returnNanos));
        }
      }
      long databases = cluster.nodes().stream().mapToLong(node -> node.logged(Node.SNAPSHOT_APPLIED)).sum();
      if (databases == 0) {
        throw new Finding.Found("needs a database", "no member was sent a database");
      }
      return "%d crashes, %d databases installed; back after %s; members equal at revision %,d"
          .formatted(times, databases, Outages.of(returnNanos), writer.revision());
    }

    /// @return the time from the restart until the member has caught up, in nanoseconds
    private long play(int round) {
      Node victim = cluster.leader();
      List<Node> others = cluster.allExcept(victim);
      Node survivor = others.get(random.nextInt(others.size()));
      writer.writeThrough(survivor);
      if (round % 2 == 1) {
        cluster.lead(survivor);
      }
      writer.awaitRevisions(1 + random.nextInt(25));
      crash(victim);
      if (round == 1) {
        writer.awaitRevisions(REVISIONS_BEYOND_LOG); // one round needs a database however fast a member starts
      }
      long startNanos = System.nanoTime();
      victim.start();
      victim.awaitReady();
      writer.awaitRevisions(1);
      long revision = writer.revision();
      for (Node node : cluster.nodes()) {
        Await.until(node + " reaches revision " + revision, () -> hasReached(node, revision));
      }
      long tookNanos = System.nanoTime() - startNanos;
      cluster.requireEqualHashes(revision);
      if (round % ROUNDS_PER_COMPACTION == 0) {
        compact(survivor, revision);
      }
      return tookNanos;
    }

    private static void crash(Node node) {
      node.peerRelay()
          .hide(
              () -> {
                Http.Response response = node.setFailpoint("beforeCommit", "panic"); // the crash can come first
                Await.until(node + " ends at the failpoint, after " + response, node::hasEnded);
              });
    }

    private static boolean hasReached(Node node, long revision) {
      StatusResponse status = node.status();
      return status != null && status.getHeader().getRevision() >= revision;
    }

    private static void compact(Node node, long revision) {
      CompactionRequest request = CompactionRequest.newBuilder().setRevision(revision).build();
      try {
        var _ = node.keys().compact(request);
      } catch (StatusRuntimeException _) {
        // the next compaction covers these revisions
      }
    }
  }
}

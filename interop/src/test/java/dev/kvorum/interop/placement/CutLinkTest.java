package dev.kvorum.interop.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Commands;
import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Network;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.Repository;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Three members in network namespaces. All packets between the leader and one follower are dropped.
@LongTier
class CutLinkTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void theThirdMemberTakesOverAndDoctorNamesTheLink() throws IOException {
    assumeTrue(Commands.run("id", "-u").strip().equals("0"), "network namespaces need root");
    try (Network network = new Network(3);
        Cluster cluster = new Cluster(directory, Conditions.NONE, List.of(), network::host)) {
      cluster.found(Collections.nCopies(3, Program.underTest()), _ -> {});
      Node leader = cluster.leader();
      List<Node> followers = cluster.allExcept(leader);
      Node stranded = followers.getFirst();
      Node third = followers.getLast();
      Await.until("the follower takes a write", () -> takesWrite(stranded));

      network.cut(leader.host(), stranded.host());
      long cutNanos = System.nanoTime();
      network.cut(stranded.host(), leader.host());

      Await.until("the follower takes a write again", Duration.ofSeconds(15), () -> takesWrite(stranded));
      System.out.printf("the cut link is masked after %.1f s%n", (System.nanoTime() - cutNanos) / 1e9);
      assertThat(cluster.leader()).isEqualTo(third);
      cluster.nodes().forEach(node -> Await.until(node + " takes a write", () -> takesWrite(node)));
      assertThat(leader.get("/metrics").body()).contains("kvorum_leader_transfers_total{reason=\"cut_link\"} 1\n");
      for (Node node : cluster.nodes()) {
        Await.until("doctor finds the link at " + node, () -> doctor(node).contains("link-cut: "));
        String output = doctor(node);
        System.out.println(output);
        assertThat(output)
            .contains("The cut is masked", "1 finding.", "Members up: 3 of 3")
            .contains("handed over because it did not reach");
      }

      network.heal();
      Await.until("doctor finds nothing", () -> doctor(third).contains("No findings"));
      assertThat(cluster.leader()).isEqualTo(third);
    }
  }

  private static boolean takesWrite(Node node) {
    try {
      return node.keys()
          .withDeadlineAfter(500, TimeUnit.MILLISECONDS)
          .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build())
          .hasHeader();
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  /// The disk of a busy test machine can really be slow.
  private static String doctor(Node node) {
    String line = "\"$0\" doctor --ignore=slow-disk --command-timeout=15s --endpoints=\"$1\" || [ $? -ge 10 ]";
    return Commands.run("sh", "-c", line, Repository.server().resolveSibling("etcdctl").toString(), node.clientUrl());
  }
}

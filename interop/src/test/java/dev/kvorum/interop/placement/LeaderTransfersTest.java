package dev.kvorum.interop.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.etcdserverpb.MoveLeaderRequest;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.LongTier;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// A planned transfer fails no request, and applies no write twice. The load needs two free processors.
@LongTier
class LeaderTransfersTest {
  private static final int WARM_UP_SECONDS = 10;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void aHundredTransfersUnderAThousandPutsASecond() {
    transfer(100, 1_000, Conditions.NONE);
  }

  @Test
  void transfersBetweenSites() {
    transfer(30, 300, Conditions.NONE.withRtt(40));
  }

  private void transfer(int times, int putsPerSecond, Conditions conditions) {
    List<Program> programs = Collections.nCopies(3, Program.underTest());
    try (Cluster cluster = Cluster.start(directory, conditions, programs);
        PacedLoad load = new PacedLoad(cluster.nodes(), putsPerSecond)) {
      List<Node> nodes = cluster.nodes();
      for (int second = 0; second < WARM_UP_SECONDS; second++) {
        load.awaitPuts(putsPerSecond);
      }
      Node leader = cluster.leader();
      long firstPut = load.puts();
      long begunNanos = System.nanoTime();
      long firstTerm = leader.requireStatus().getRaftTerm();
      for (int i = 0; i < times; i++) {
        load.awaitPuts(putsPerSecond / 5);
        Node next = nodes.get((nodes.indexOf(leader) + 1 + i / 3 % 2) % 3); // in both directions
        var _ = leader.maintenance().moveLeader(MoveLeaderRequest.newBuilder().setTargetID(next.id()).build());
        leader = next;
      }
      double rate = (load.puts() - firstPut) * 1e9 / (System.nanoTime() - begunNanos);
      System.out.printf("%d transfers under %.0f puts a second%n", times, rate);
      load.verify();
      assertThat(cluster.leader()).isEqualTo(leader);
      assertThat(leader.requireStatus().getRaftTerm()).isEqualTo(firstTerm + times);
      assertThat(rate).as("puts a second").isGreaterThan(0.95 * putsPerSecond);
    }
  }
}

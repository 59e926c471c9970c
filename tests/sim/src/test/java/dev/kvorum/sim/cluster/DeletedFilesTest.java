package dev.kvorum.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.host.HealingStep;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Files that are deleted under a running member.
class DeletedFilesTest {
  private final HealingStage run = new HealingStage(3);

  @ParameterizedTest
  @CsvSource({"member, true", "member, false", "member/wal, true", "member/snap/db, false"})
  void theMemberIsReplaced(String path, boolean hitsLeader) throws IOException {
    Node node = hitsLeader ? run.leader() : run.follower(0);
    long oldId = node.id();
    delete(node, path);

    run.await(() -> !run.voters().contains(oldId));

    run.assertHeals();
    assertThat(run.stepsOf(node)).containsSubsequence(HealingStep.DATA_DELETED, HealingStep.JOINED);
  }

  @Test
  void twoMembersOfThreeKeepRunningAndServeTheData() throws IOException {
    List<Node> nodes = List.of(run.follower(0), run.follower(1));
    for (Node node : nodes) {
      delete(node, "member");
    }

    for (Node node : nodes) {
      run.assertWaits(node, "only 1 of 3 members are healthy");
      assertThat(run.readCanary(node)).contains(Canary.VALUE);
    }
  }

  private void delete(Node node, String path) throws IOException {
    run.cluster.ledger().damaged(node.id());
    node.disk().deleteTree(node.config().dataDir().resolve(path));
  }
}

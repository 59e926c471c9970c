package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryPlan.Part;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A follower is behind by more bytes than the leader keeps in memory.
class LargeEntriesLagTest {
  private static final String VALUE = "x".repeat(100_000);
  private static final int CATCHUP_ENTRIES = 60;

  private final MemoryBudget memory = new MemoryBudget(8L << 20);
  @AutoClose private LiveCluster cluster;
  private LiveMember leader;
  private LiveMember follower;

  @BeforeEach
  void holdBackAFollower(@TempDir Path root) throws Exception {
    cluster =
        LiveCluster.found(root, 3, config -> config.withLog(log -> log.withCatchupEntries(CATCHUP_ENTRIES)), memory);
    leader = cluster.leader();
    follower = cluster.follower();
    cluster.converge();
    cluster.network.holdBack(follower.member.memberId());
  }

  private void writeAndHeal(int count) throws Exception {
    assertThat((long) count * VALUE.length()).isGreaterThan(memory.share(Part.APPLIED_LOG) * 3 / 2);
    for (int i = 0; i < count; i++) {
      leader.put("k", VALUE);
    }
    cluster.network.heal();
    cluster.converge();
  }

  @Test
  void withinTheCatchupEntriesItNeedsNoSnapshotAndAnswersItsOwnWrite() throws Exception {
    CompletableFuture<byte[]> own = follower.putSoon("own", "1");

    writeAndHeal(CATCHUP_ENTRIES / 2);

    assertThat(cluster.network.snapshotsSent).hasValue(0);
    LiveMember.await(own);
  }

  @Test
  void beyondTheCatchupEntriesItGetsASnapshot() throws Exception {
    writeAndHeal(CATCHUP_ENTRIES + 10);

    assertThat(cluster.network.snapshotsSent).hasPositiveValue();
  }
}

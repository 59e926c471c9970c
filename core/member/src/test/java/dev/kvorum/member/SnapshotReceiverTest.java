package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.wal.WalOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A follower has received a snapshot, and takes no entries for so long that the leader's memory no longer has them.
class SnapshotReceiverTest {
  @AutoClose private LiveCluster cluster;
  private LiveMember leader;
  private long snapshotsBefore;

  private static MemberConfig withShortLog(MemberConfig config) {
    return config.withLog(
        log ->
            log.withWal(new WalOptions(16_384, 4_096, false))
                .withSnapshotEntries(20)
                .withCatchupEntries(5)
                .withFilesMax(2, 2)
                .withPurgeAtSnapshot(true));
  }

  @BeforeEach
  void fallBehind(@TempDir Path root) throws Exception {
    cluster = LiveCluster.found(root, 3, SnapshotReceiverTest::withShortLog);
    leader = cluster.leader();
    long follower = cluster.follower().member.memberId();
    cluster.network.cutOff(follower);
    write(50);
    cluster.network.heal();
    cluster.converge();
    snapshotsBefore = cluster.network.snapshotsSent.get();
    assertThat(snapshotsBefore).isPositive();
    cluster.network.holdBack(follower);
    write(150);
  }

  private void write(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      leader.put("k" + i, "x".repeat(1_000));
    }
  }

  private List<Path> segments() throws IOException {
    try (Stream<Path> files = Files.list(leader.member.config().walDir())) {
      return files.filter(file -> file.toString().endsWith(".wal")).sorted().toList();
    }
  }

  @Test
  void theEntriesComeFromTheWalWhichIsPurgedAfterwards() throws Exception {
    assertThat(segments()).hasSizeGreaterThan(8);

    cluster.network.heal();
    cluster.converge();

    assertThat(cluster.network.snapshotsSent).hasValue(snapshotsBefore);
    for (int round = 0; segments().size() > 4; round++) {
      assertThat(round).isLessThan(500);
      write(5);
    }
  }

  @Test
  void aMissingSegmentLeadsToAnotherSnapshot() throws Exception {
    Files.delete(segments().get(4));

    cluster.network.heal();
    cluster.converge();

    assertThat(cluster.network.snapshotsSent).hasValueGreaterThan(snapshotsBefore);
  }
}

package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.interop.RealPrograms;
import dev.kvorum.rig.Await;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.LongTier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// From the last release to this build, under writes, with self-healing and a continuous backup.
class RollingUpgradeTest {
  private static final Program SERVER = Program.underTest();
  private static final List<String> ALARMING_STEPS =
      List.of("damage_found", "hash_mismatch", "set_aside", "member_removed");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @LongTier
  @Test
  void noMemberIsReplacedAndTheBackupHasNoGap() throws IOException {
    Program release = RealPrograms.lastRelease();
    FaultyFileStore store = FaultyFileStore.create(directory.resolve("store"));
    BackupTool tool = new BackupTool(SERVER.executable().resolveSibling("etcdutl"), store);
    String[] flags = {
      "--backup-url=" + store.url(), "--backup-key-file=" + store.keyFile(), "--backup-interval=200ms",
      "--backup-snapshot-interval=10s", "--hash-compare-interval=1s", "--warm-up-timeout=0s"
    };
    try (HealingCluster healing = new HealingCluster(directory, release, flags)) {
      List<Node> nodes = healing.growTo(3);
      Set<Long> voters = HealingCluster.voters(nodes.getFirst());
      awaitBackup(healing, nodes.getFirst());

      try (SteadyWriter writer = new SteadyWriter(nodes.getFirst())) {
        for (Node node : nodes) {
          exchange(healing, writer, node, SERVER);
        }
        exchange(healing, writer, nodes.getFirst(), release); // a rollback
        exchange(healing, writer, nodes.getFirst(), SERVER);
      }

      Node leader = healing.cluster().leader();
      Etcdctl.run(leader, "put last write");
      long revision = Etcdctl.revision(leader);
      awaitBackup(healing, leader);
      assertThat(HealingCluster.voters(leader)).isEqualTo(voters);
      for (Node node : nodes) {
        assertThat(healing.reports(node).logged()).noneMatch(step -> ALARMING_STEPS.contains(step.name()));
      }
      Verdict.equalHashes(healing.cluster(), revision);
      assertThat(tool.list()).singleElement().matches(span -> span.covers(2) && span.covers(revision));
      assertThat(tool.verify()).isEmpty();
    }
  }

  /// The member stops as the leader, and leads again afterwards. So each build continues the backup of the other.
  private static void exchange(HealingCluster healing, SteadyWriter writer, Node node, Program program) {
    Cluster cluster = healing.cluster();
    writer.writeThrough(cluster.nodes().stream().filter(other -> !other.equals(node)).findFirst().orElseThrow());
    cluster.lead(node);
    awaitBackup(healing, node);
    node.stop();
    writer.awaitRevisions(250);
    node.exchange(program);
    node.start();
    healing.awaitHealthy();
    cluster.lead(node);
    writer.awaitRevisions(750); // long enough for comparisons of the keys
    awaitBackup(healing, node);
  }

  /// Waits until the backup has a snapshot, and all that the leader has applied by now.
  private static void awaitBackup(HealingCluster healing, Node leader) {
    HealingReports reports = healing.reports(leader);
    long begunNanos = System.nanoTime();
    Await.until(
        leader + " has shipped its log",
        Await.LONG,
        () -> {
          double waitedSeconds = (System.nanoTime() - begunNanos) / 1e9;
          return reports.metric("kvorum_backup_lag_seconds") < waitedSeconds
              && reports.metric("kvorum_backup_last_snapshot_timestamp_seconds") > 0;
        });
  }
}

package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.LongTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Three processes with a continuous backup lose all their volumes, and start again with the same command lines.
class VolumeLossTest {
  private static final String ROOT = " --user=root:secret";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private HealingCluster cluster(String... more) {
    List<String> flags = new ArrayList<>(List.of("--backup-url=" + url(), "--backup-interval=200ms"));
    flags.addAll(List.of(more));
    return new HealingCluster(directory, Program.underTest(), flags.toArray(String[]::new));
  }

  private String url() {
    return "file://" + directory.resolve("store");
  }

  /// Each restore waits for three minutes of silence.
  @LongTier
  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void theMembersRestoreTheLastStateAtAHigherRevisionTwice() throws IOException {
    Files.createDirectories(directory.resolve("store"));
    Path key = Files.writeString(directory.resolve("key"), "5a".repeat(32));
    try (HealingCluster healing = cluster("--backup-auto-restore", "--backup-key-file=" + key, "--bcrypt-cost=4")) {
      List<Node> nodes = healing.growTo(3);
      Node first = nodes.getFirst();
      String lease = Etcdctl.run(first, "lease grant 3600").split(" ")[1];
      Etcdctl.run(first, "put leased yes --lease=" + lease);
      for (String command : List.of("user add root:secret", "user grant-role root root", "auth enable")) {
        Etcdctl.run(first, command);
      }
      healing.useRootPassword("secret");
      healing.awaitHealthy(); // logs the nodes' channels in

      for (int loss = 1; loss <= 2; loss++) {
        Etcdctl.run(first, "put before-loss-" + loss + " kept" + ROOT);
        String keys = Etcdctl.run(first, "get --from-key a" + ROOT);
        long revision = first.revision();
        awaitBackupOf(revision);
        HealingCluster.restartEmpty(nodes);

        long restores = loss;
        healing.reports(nodes.getLast()).await("waiting", "has not been silent");
        await("the restore", () -> healing.reports(first).count("restored") == restores);
        healing.awaitHealthy();
        for (Node node : nodes) {
          assertThat(Etcdctl.run(node, "get --from-key a" + ROOT)).isEqualTo(keys);
          assertThat(node.revision()).isEqualTo(revision + 1_000_000_000);
          assertThat(healing.reports(node).count("founded")).isEqualTo(1);
          assertThat(healing.reports(node).count("damage_found")).isZero();
        }
        assertThat(Etcdctl.run(first, "lease timetolive --keys " + lease + ROOT)).contains("[leased]");
        assertThatThrownBy(() -> Etcdctl.run(first, "get leased")).hasMessageContaining("user name is empty");
        assertThatThrownBy(() -> Etcdctl.run(first, "watch leased --rev=" + (revision + 1) + ROOT))
            .hasMessageContaining("has been compacted");
      }
    }
  }

  @LongTier
  @Test
  void withoutTheFlagTheLogTheMetricAndDoctorNameTheBackup() {
    try (HealingCluster healing = cluster()) {
      List<Node> nodes = healing.growTo(3);
      Etcdctl.run(nodes.getFirst(), "put precious yes");
      awaitBackupOf(2);
      assertThat(healing.reports(nodes.getFirst()).metric("kvorum_backup_not_restored")).isZero();
      HealingCluster.restartEmpty(nodes);
      healing.awaitHealthy();

      for (Node node : nodes) {
        await("the metric of " + node, () -> healing.reports(node).metric("kvorum_backup_not_restored") == 1);
        assertThat(node.log()).content().contains("the backup holds the data of an earlier cluster");
      }
      assertThat(DoctorRun.of(directory, nodes.getFirst().clientUrl(), "").output())
          .contains("CRITICAL backup-not-restored");
      assertThatThrownBy(() -> DoctorRun.shell(directory, "etcdutl backup restore " + url()))
          .hasMessageContaining("choose with --history");
    }
  }

  private void awaitBackupOf(long revision) {
    String list = "etcdutl backup list -w json " + url() + " || true";
    await(
        "revision " + revision + " in the backup",
        () -> DoctorRun.shell(directory, list).contains("\"toRevision\":" + revision + ","));
  }

  private static void await(String what, Callable<Boolean> condition) {
    Await.slowly(() -> what, Duration.ofMinutes(5), condition);
  }
}

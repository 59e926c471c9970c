package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.rig.Http;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.rig.TlsFiles;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.CiTier;
import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.Tier;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Processes with `--self-heal` that start without data.
class AutoJoinTest {
  private static final Program SERVER = Program.underTest();

  /// Twice the time after which empty members found a cluster.
  private static final long FOUNDING_NANOS = 6_000_000_000L;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @CiTier
  @Test
  void aClusterWithUsersAndPeerCertificatesGrowsAndReplacesALostVolume() throws Exception {
    try (HealingCluster healing = new HealingCluster(directory, SERVER, "--bcrypt-cost=4")) {
      healing.requirePeerCertificate(TlsFiles.selfSigned(directory));
      Node founder = healing.growTo(1).getFirst();
      Etcdctl.run(founder, "put amount 1000");
      Etcdctl.run(founder, "user add root:secret");
      Etcdctl.run(founder, "user grant-role root root");
      Etcdctl.run(founder, "auth enable");
      healing.useRootPassword("secret");

      healing.growTo(3);
      List<Node> nodes = healing.growTo(Tier.count(3, 5));
      // The founder's --initial-cluster lists no other member.
      long oldId = founder.id();
      founder.kill();
      founder.deleteData();
      founder.start();
      healing.awaitReplaced(founder, oldId);

      assertThat(healing.requireEqualHashes(2)).hasSameSizeAs(nodes);
      for (Node node : nodes) {
        assertThat(Etcdctl.run(node, "--user=root:secret get amount")).isEqualTo("amount\n1000");
        assertThatThrownBy(() -> Etcdctl.run(node, "get amount")).hasMessageContaining("user name is empty");
      }
    }
  }

  @LongTier
  @Test
  void aFounderWaitsWhileCallersAreStuckInTheirHandshakes() throws Exception {
    try (HealingCluster healing = new HealingCluster(directory, SERVER)) {
      healing.requirePeerCertificate(TlsFiles.selfSigned(directory));
      Node founder = healing.growTo(1).getFirst();
      URI peerUrl = URI.create(founder.peerUrl());
      long oldId = founder.id();
      founder.kill();
      founder.deleteData();
      founder.start();

      AtomicInteger calls = new AtomicInteger();
      Await.until(
          "twelve calls have timed out",
          () -> {
            try (Socket _ = new Socket(peerUrl.getHost(), peerUrl.getPort())) {
              Await.pause(FOUNDING_NANOS / 10);
              return calls.incrementAndGet() == 12;
            } catch (IOException notListeningYet) {
              return false;
            }
          });

      assertThat(founder.data().resolve("member/wal")).doesNotExist();
      healing.awaitReplaced(founder, oldId);
    }
  }

  @LongTier
  @Test
  void twoWipedMembersWaitAndFoundNoCluster() {
    try (HealingCluster healing = new HealingCluster(directory, SERVER)) {
      List<Node> nodes = healing.growTo(3);
      List<Node> wiped = nodes.subList(0, 2); // the first member is the one that may found
      Node survivor = nodes.getLast();
      Etcdctl.run(survivor, "put amount 1000");
      Set<Long> voters = HealingCluster.voters(survivor);
      survivor.pause();
      wiped.forEach(Node::kill);
      for (Node node : wiped) {
        node.deleteData();
        healing.reports(node).clear();
        node.start();
      }
      assertWaiting(healing, wiped, "not all listed members are known to be empty");

      survivor.resume();
      assertWaiting(healing, wiped, "the cluster exists, but no leader answers");

      assertThat(HealingCluster.voters(survivor)).isEqualTo(voters);
      assertThat(Etcdctl.run(survivor, "get amount --consistency=s")).isEqualTo("amount\n1000");
    }
  }

  private static void assertWaiting(HealingCluster healing, List<Node> wiped, String why) {
    wiped.forEach(node -> healing.reports(node).await("waiting", why));
    long begunNanos = System.nanoTime();
    while (System.nanoTime() - begunNanos < FOUNDING_NANOS) {
      for (Node node : wiped) {
        HealingReports reports = healing.reports(node);
        Http.Response readiness = reports.get("/readyz");
        assertThat(readiness.status()).isEqualTo(503);
        assertThat(readiness.body()).contains(why);
        assertThat(reports.get("/livez").status()).isEqualTo(200);
        assertThat(reports.logged()).extracting(HealingReports.Step::name).containsOnly("waiting");
        assertThat(node.data().resolve("member/wal")).doesNotExist();
      }
      Await.pause(FOUNDING_NANOS / 20);
    }
  }
}

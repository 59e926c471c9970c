package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.interop.RealPrograms;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.CiTier;
import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Self-healing and checksums, when the real etcd takes over the directory of a member.
class HealingBesideEtcdTest {
  private static final Program SERVER = Program.underTest();
  private static final Program ETCD = RealPrograms.etcd();
  private static final String VALUE = "v".repeat(3_000);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @LongTier
  @Test
  void healingIsOffWhileOneMemberRunsEtcd() {
    try (HealingCluster healing = new HealingCluster(directory, SERVER)) {
      List<Node> nodes = healing.growTo(3);
      Node wiped = nodes.get(0);
      Node leader = nodes.get(1);
      Node etcd = nodes.get(2);
      Set<Long> voters = HealingCluster.voters(leader);
      long oldId = wiped.id();
      healing.lead(leader);
      etcd.stop();
      healing.startEtcd(etcd, ETCD);
      healing.reports(leader).await("disabled", "runs etcd");

      wiped.kill();
      wiped.deleteData();
      wiped.start();
      healing.reports(wiped).await("waiting", "self-healing is off");
      assertThat(healing.reports(wiped).get("/readyz").body()).contains("runs etcd");
      Etcdctl.run(etcd, "put amount 1000");
      assertThat(HealingCluster.voters(etcd)).isEqualTo(voters);

      etcd.stop();
      healing.startKvorum(etcd);
      healing.awaitReplaced(wiped, oldId);
      assertThat(Etcdctl.run(wiped, "get amount")).isEqualTo("amount\n1000");
    }
  }

  @CiTier
  @SeededTest
  void aLoneMemberGetsItsDirectoryBackWithoutAFalseAlarm(long seed) {
    try (HealingCluster healing = new HealingCluster(directory, SERVER)) {
      Node node = healing.growTo(1).getFirst();
      alternate(healing, node);

      node.stop();
      ByteFlips.inDatabase(node.data(), new SplittableRandom(seed));
      node.start();
      healing.reports(node).await("damage_found", "checksum");
      assertThat(healing.reports(node).get("/readyz").status()).isEqualTo(503);
    }
  }

  @LongTier
  @SeededTest
  void aHealedMemberGetsItsDirectoryBackWithoutAFalseAlarm(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    try (HealingCluster healing = new HealingCluster(directory, SERVER, "--self-heal-backoff=0s")) {
      List<Node> nodes = healing.growTo(3);
      Node node = nodes.getFirst();
      write(node, "first");
      damageAndHeal(healing, node, random);
      assertThat(node.data().resolve("set-aside")).isNotEmptyDirectory();

      alternate(healing, node);

      damageAndHeal(healing, node, random);
      assertThat(healing.reports(node).count("set_aside")).isEqualTo(2);
      assertThat(nodes).allMatch(each -> healing.reports(each).count("hash_mismatch") == 0);
    }
  }

  private static void damageAndHeal(HealingCluster healing, Node node, SplittableRandom random) {
    long oldId = node.id();
    node.stop();
    ByteFlips.inDatabase(node.data(), random);
    node.start();
    healing.awaitReplaced(node, oldId);
  }

  /// A defragmentation replaces the file and resets its transaction ID. Without one, etcd changes the file in place.
  private static void alternate(HealingCluster healing, Node node) {
    lendToEtcd(healing, node, Node::stop, true);
    lendToEtcd(healing, node, Node::kill, false);
    if (Tier.current() == Tier.LONG) {
      lendToEtcd(healing, node, Node::stop, false);
      lendToEtcd(healing, node, Node::kill, true);
    }
  }

  /// @param end how the processes of both programs end
  private static void lendToEtcd(HealingCluster healing, Node node, Consumer<Node> end, boolean defragments) {
    HealingReports reports = healing.reports(node);
    long alarms = reports.count("damage_found");
    long rebuilds = reports.count("checksums_rebuilt");
    write(node, "kvorum");
    String before = allKeys(node);
    end.accept(node);

    healing.startEtcd(node, ETCD);
    assertThat(allKeys(node)).isEqualTo(before);
    write(node, "etcd");
    Etcdctl.run(node, "compact --physical " + node.revision());
    if (defragments) {
      Etcdctl.run(node, "defrag");
    }
    Etcdctl.run(node, "del key0");
    String after = allKeys(node);
    end.accept(node);

    healing.startKvorum(node);
    healing.awaitHealthy();
    assertThat(allKeys(node)).isEqualTo(after);
    healing.requireEqualHashes(node.revision());
    assertThat(reports.count("damage_found")).isEqualTo(alarms);
    assertThat(reports.count("checksums_rebuilt")).isEqualTo(rebuilds + 1);
  }

  private static void write(Node node, String writer) {
    for (int i = 0; i < 5; i++) {
      Etcdctl.run(node, "put key" + i + " " + writer + VALUE);
    }
  }

  /// Without the warnings that `etcdctl` prints when it retries.
  private static String allKeys(Node node) {
    return Etcdctl.run(node, "get --prefix key").replaceAll("(?m)^\\{.*\n", "");
  }
}

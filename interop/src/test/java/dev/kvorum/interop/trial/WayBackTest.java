package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.etcdserverpb.HashKVResponse;
import dev.kvorum.interop.RealPrograms;
import dev.kvorum.rig.Commands;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.CiTier;
import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.SeededTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// A cluster that has used Kvorum's features moves back under load, by the steps of `docs/operating/migration.md`, and
/// then forward again.
class WayBackTest {
  private static final Program SERVER = Program.underTest();
  private static final Pattern FLAG_IN_HELP = Pattern.compile("(?m)^  (--[a-z0-9-]+)");
  private static final int LEASE_SECONDS = 30;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @LongTier
  @Test
  void theManualRemovesExactlyTheFlagsThatEachReleaseLacks() throws IOException {
    requireExactFlags(MigrationManual.toLastRelease(), RealPrograms.lastRelease());
    requireExactFlags(MigrationManual.toVersion030(), RealPrograms.version030());
    requireExactFlags(MigrationManual.toVersion020(), RealPrograms.version020());
  }

  @CiTier
  @Test
  void theManualRemovesExactlyTheFlagsThatEtcdLacks() throws IOException {
    requireExactFlags(MigrationManual.toEtcd(), RealPrograms.etcd());
  }

  private static void requireExactFlags(MigrationManual manual, Program older) {
    List<String> ours = flagsInHelp(SERVER);
    List<String> documented = flagsInHelp(older);
    List<String> lacking = ours.stream().filter(flag -> !documented.contains(flag) && refuses(older, flag)).toList();
    assertThat(ours).contains("--self-heal");
    assertThat(ours.stream().filter(manual::removes)).containsExactlyElementsOf(lacking);
  }

  private static List<String> flagsInHelp(Program program) {
    String help = Commands.run(program.executable().toString(), "--help");
    return FLAG_IN_HELP.matcher(help).results().map(line -> line.group(1)).toList();
  }

  /// etcd's help omits some of its flags.
  private static boolean refuses(Program program, String flag) {
    return Commands.run("sh", "-c", "\"$0\" \"$1\" --version || true", program.executable().toString(), flag + "=1")
        .contains("flag provided but not defined");
  }

  @LongTier
  @SeededTest
  void aClusterOfTheLastReleaseIsUpgradedAndMovesBack(long seed) throws Exception {
    upgradeAndMoveBack(RealPrograms.lastRelease(), MigrationManual.toLastRelease(), seed);
  }

  @LongTier
  @SeededTest
  void aClusterOfVersion030IsUpgradedAndMovesBack(long seed) throws Exception {
    upgradeAndMoveBack(RealPrograms.version030(), MigrationManual.toVersion030(), seed);
  }

  private void upgradeAndMoveBack(Program release, MigrationManual manual, long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    try (AllFeaturesCluster members = new AllFeaturesCluster(directory)) {
      members.foundVoters(release, manual::change);
      try (Load load = Load.begin(members, random.split(), LEASE_SECONDS)) {
        new Migration(members, load).moveAll(SERVER, flags -> flags);
        FeatureUse features = new FeatureUse(members, load);
        features.run(random);
        new Migration(members, load).moveAll(release, manual::change);
        members.nodes().forEach(features::requireQuota);
        System.out.println(load.judge());
      }
      assertThat(requireRestorable(members, release)).singleElement().matches(span -> span.covers(2));
    }
  }

  /// The release founds the cluster, so that this build also meets a directory and a backup that it has not begun.
  @LongTier
  @SeededTest
  void aClusterMovesBackToVersion020(long seed) throws Exception {
    Program release = RealPrograms.version020();
    MigrationManual manual = MigrationManual.toVersion020();
    SplittableRandom random = new SplittableRandom(seed);
    try (AllFeaturesCluster members = new AllFeaturesCluster(directory)) {
      members.foundVoters(release, manual::change);
      members.voters().forEach(Node::kill);
      members.startVoters(SERVER, flags -> flags);
      try (Load load = Load.begin(members, random.split(), LEASE_SECONDS)) {
        new FeatureUse(members, load).run(random);
        Migration migration = new Migration(members, load);
        migration.moveBack(release, manual, List.of("quotas-differ"));
        assertThat(requireRestorable(members, release)).singleElement().matches(span -> span.covers(2));
        migration.moveForward();
        System.out.println(load.judge());
      }
      assertThat(requireRestorable(members, SERVER)).singleElement().matches(span -> span.covers(2));
    }
  }

  @LongTier
  @SeededTest
  void aClusterMovesBackToEtcd(long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    try (AllFeaturesCluster members = new AllFeaturesCluster(directory)) {
      members.foundVoters(SERVER, flags -> flags);
      try (Load load = Load.begin(members, random.split(), LEASE_SECONDS)) {
        new FeatureUse(members, load).run(random);
        Migration migration = new Migration(members, load);
        List<String> findings = List.of("quotas-differ", "backup-partly-off");
        migration.moveBack(RealPrograms.etcd(), MigrationManual.toEtcd(), findings);
        migration.moveForward();
        System.out.println(load.judge());
      }
      List<BackupTool.Span> spans = requireRestorable(members, SERVER);
      assertThat(spans).hasSizeGreaterThan(1).allMatch(span -> span.history().equals(spans.getFirst().history()));
    }
  }

  /// This test has no [Load], because its judge needs all revisions since the first.
  @LongTier
  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void aClusterThatHasRestoredItselfMovesBackToVersion020AndToEtcd() throws Exception {
    try (AllFeaturesCluster members = new AllFeaturesCluster(directory)) {
      members.foundVoters(SERVER, flags -> flags);
      Node replica = members.addReplica();
      members.etcdctl("put key/restored yes");
      members.awaitBackup();
      members.loseAllVolumes();
      members.removeReplica(replica);

      moveVoters(members, RealPrograms.version020(), MigrationManual.toVersion020());
      moveVoters(members, RealPrograms.etcd(), MigrationManual.toEtcd());
      assertThat(members.etcdctl("get --prefix key/ --print-value-only").lines()).hasSize(7).containsOnly("yes");
    }
  }

  /// Each voter leads after its move, and commits a key.
  private static void moveVoters(AllFeaturesCluster members, Program older, MigrationManual manual) {
    Map<Long, Boolean> membership = members.membership();
    for (Node node : members.voters()) {
      node.stop();
      members.start(node, older, manual::change);
      members.lead(node);
      members.etcdctl("put key/" + older + "/" + node.name() + " yes");
      members.requireEqualHashes(members.leader().revision());
    }
    assertThat(members.membership()).isEqualTo(membership);
  }

  /// Verifies the backup with the `etcdutl` of `program`, and restores the present revision.
  private List<BackupTool.Span> requireRestorable(AllFeaturesCluster members, Program program) {
    long revision = members.leader().revision();
    HashKVResponse expected = members.requireEqualHashes(revision).values().iterator().next();
    members.awaitBackup();
    BackupTool tool = new BackupTool(program.executable().resolveSibling("etcdutl"), members.store());
    List<BackupTool.Span> spans = tool.list();
    assertThat(tool.verify().isEmpty()).as("no gap is recorded in %s", spans).isEqualTo(spans.size() == 1);
    try (Node restored = Node.alone(program, directory.resolve("restored-by-" + program))) {
      tool.restore(revision, restored.data());
      restored.start();
      ServedState state = ServedState.read(Logins.awaitRoot(restored));
      assertThat(state.revision()).isEqualTo(revision);
      assertThat(state.hash()).isEqualTo(expected.getHash());
    }
    return spans;
  }
}

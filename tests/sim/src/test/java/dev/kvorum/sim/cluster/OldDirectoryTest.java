package dev.kvorum.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.sim.world.SimHost;
import dev.kvorum.simdisk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members that start on a backup or on an earlier volume.
class OldDirectoryTest {
  @Test
  void anOldDirectoryBesideItsSuccessorWaits() {
    HealingStage run = new HealingStage(3);
    Node node = run.follower(0);
    Node duplicate = run.cluster.duplicate(node);
    run.volume(duplicate).restoreImage(node.disk());
    run.volume(node).wipe();
    run.assertHeals();
    duplicate.start();
    run.assertWaits(duplicate, "another process answers");
    run.assertHeals();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aVolumeThatIsRolledBackIsSetAside(boolean hasSuccessor) {
    HealingStage run = new HealingStage(3);
    Node node = run.follower(0);
    SimDisk image = node.disk().copy();
    if (hasSuccessor) {
      run.volume(node).wipe();
      run.assertHeals();
    }
    run.write();
    run.volume(node).restoreImage(image);
    run.assertHeals();
    assertThat(run.stepsOf(node)).containsOnlyOnce(HealingStep.SET_ASIDE);
  }

  @Test
  void anOldCopyDoesNotElectAMemberThatLacksWrites() {
    HealingStage run = new HealingStage(3);
    Node leader = run.leader();
    Node restored = run.follower(0);
    SimDisk backup = restored.disk().copy();
    run.isolate(List.of(run.follower(1)));
    run.write();
    run.cluster.network().heal();
    run.isolate(List.of(leader));
    run.volume(restored).restoreFiles(backup);
    run.assertWaits(restored, "no leader confirms it");
    run.cluster.network().heal();
    run.assertHeals();
  }

  @Test
  void aVolumeThatIsRolledBackWhileNoMemberLeadsDoesNotElectAMemberThatLacksWrites() {
    HealingStage run = new HealingStage(3);
    Node leader = run.leader();
    Node restored = run.follower(0);
    Node lagging = run.follower(1);
    SimDisk image = restored.disk().copy();
    run.write();
    run.stage.pass(2 * Stage.SECOND);
    run.isolate(List.of(lagging));
    run.write();
    run.cluster.network().heal();
    run.isolate(List.of(leader));
    run.volume(restored).restoreImage(image);

    run.assertWaits(restored, "no leader confirms it");

    run.cluster.network().heal();
    run.assertHeals();
  }

  @Test
  void aNewerImageDoesNotStopAMemberThatOnlyItsOwnHistoryHasReplaced() {
    HealingStage run = new HealingStage(3);
    Node newer = run.leader();
    Node replaced = run.follower(0);
    Node other = run.follower(1);
    List<SimDisk> images = List.of(replaced.disk().copy(), other.disk().copy());
    run.volume(replaced).wipe();
    run.assertHeals();
    run.write();
    run.cluster.judgeOnly(Set.of("runs"));
    run.isolate(List.of(newer));
    run.volume(newer).restoreImage(newer.disk().copy());
    run.volume(replaced).restoreImage(images.get(0));
    run.volume(other).restoreImage(images.get(1));
    run.await(() -> replaced.isReady() && other.isReady() && newer.member() != null);

    SimHost process = replaced.host();
    run.cluster.network().heal();
    run.stage.pass(10 * Stage.SECOND);
    assertThat(replaced.host()).isSameAs(process);
    assertThat(run.cluster.finding()).isNull();
  }

  @Test
  void copiesBesideOneOriginalContinueItsLog() {
    HealingStage run = new HealingStage(3);
    List<Node> followers = List.of(run.follower(0), run.follower(1));
    List<SimDisk> backups = followers.stream().map(node -> node.disk().copy()).toList();
    run.write();
    long revision = HealingStage.memberOf(run.leader()).currentRevision();
    run.volume(followers.get(0)).restoreFiles(backups.get(0));
    run.volume(followers.get(1)).restoreFiles(backups.get(1));

    run.assertHeals();
    assertThat(HealingStage.memberOf(run.leader()).currentRevision()).isEqualTo(revision);
  }

  @Test
  void aClusterThatIsCopiedAsAWholeKeepsItsMembers() {
    HealingStage run = new HealingStage(3);
    List<Long> before = run.voters();
    run.cluster.nodes().forEach(node -> run.volume(node).restoreFiles(node.disk().copy()));
    run.assertHeals();
    assertThat(run.voters()).isEqualTo(before);
  }

  @Test
  void aBackupThatIsWrittenOverTheDirectoryWaitsForALeader() throws IOException {
    HealingStage run = new HealingStage(3);
    Node node = run.follower(0);
    SimDisk backup = node.disk().copy();
    node.kill();
    run.awaitHealth();
    run.write();
    run.isolate(List.of(run.leader()));
    run.volume(node).restoreImage(node.disk().copy());
    for (Path path : Databases.filesBelow(backup, node.config().memberDir())) {
      try (DiskFile file = node.disk().open(path, Disk.OpenMode.CREATE)) {
        file.resize(0);
        file.write(ByteBuffer.wrap(backup.contents(path)), 0);
      }
    }
    run.assertWaits(node, "no leader confirms it");
    run.cluster.network().heal();
    run.assertHeals();
  }

  @Test
  void aCopyFromTheTimeAsTheOnlyVoterDoesNotLead() {
    HealingStage run = new HealingStage(1);
    Node first = run.leader();
    SimDisk backup = first.disk().copy();
    run.cluster.addMachines(2).forEach(Node::healSoon);
    run.awaitHealth();
    run.volume(first).restoreFiles(backup);
    run.assertHeals();
    assertThat(run.stepsOf(first)).containsOnlyOnce(HealingStep.SET_ASIDE);
  }

  @Test
  void aRecoveredMemberKeepsItsDataWhenItsFormerPeersLead() {
    HealingStage run = new HealingStage(3);
    Node recovered = run.follower(0);
    run.isolate(List.of(recovered));
    recovered.configure(options -> options.withForceNew(true));
    recovered.kill();
    run.await(recovered::isReady);
    recovered.configure(options -> options.withForceNew(false));
    recovered.kill();
    run.cluster.network().heal();
    run.assertWaits(recovered, "removed");
  }

  @Test
  void aVolumeWithAReplacedIdHealsAfterItHasStartedWithoutALeader() {
    HealingStage run = new HealingStage(3);
    Node node = run.follower(0);
    long oldId = node.id();
    SimDisk image = node.disk().copy();
    run.volume(node).wipe();
    run.assertHeals();
    run.volume(node).restoreImage(image);
    run.isolate(List.of(node));
    run.await(() -> node.id() == oldId);
    run.cluster.network().heal();
    run.awaitHealth();
    assertThat(run.stepsOf(node)).containsOnlyOnce(HealingStep.SET_ASIDE);
    assertThat(run.cluster.counts()).doesNotContainKey("run: exit of a removed member");
  }
}

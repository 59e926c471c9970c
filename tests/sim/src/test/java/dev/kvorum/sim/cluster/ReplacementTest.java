package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.healing.join.SetAside;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.simdisk.Fault;
import dev.kvorum.simdisk.Faults;
import dev.kvorum.simdisk.OperationKind;
import dev.kvorum.simdisk.Survival;
import dev.kvorum.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Damaged members that set their data aside and join again, or must not.
class ReplacementTest {
  @Test
  void twoDamagedMembersOfFiveAreReplaced() {
    HealingStage run = new HealingStage(5);
    List<Node> damaged = List.of(run.leader(), run.follower(0));
    damaged.forEach(run::quarantine);
    run.assertHeals();
    damaged.forEach(node -> assertThat(run.stepsOf(node)).containsOnlyOnce(HealingStep.SET_ASIDE));
  }

  @Test
  void twoDamagedMembersOfThreeWaitAndKeepTheQuorum() {
    HealingStage run = new HealingStage(3);
    run.quarantine(run.follower(0));
    run.quarantine(run.follower(1));
    run.assertWaits(run.follower(0), "only 1 of 3 members are healthy");
    assertThat(run.readCanary(run.leader())).contains(Canary.VALUE);
  }

  @Test
  void aMajorityThatDisagreesAdmitsNoMember() {
    HealingStage run = new HealingStage(3);
    Node wiped = run.follower(0);
    assertThat(run.volume(run.follower(1)).changeCanaryAndChecksums()).isTrue();
    run.volume(wiped).wipe();
    run.assertWaits(wiped, "the leader holds other keys");
  }

  @Test
  void aCopyThatContradictsItsDigestIsSentAgain() {
    HealingStage run = new HealingStage(3);
    Node node = run.follower(0);
    run.volume(node).wipe();
    run.volume(node).changeNextReceivedDatabase(true);
    run.assertHeals();
    assertThat(run.cluster.counts()).containsKey("fault: value in a sent database with a digest");
  }

  @Test
  void aCopyThatChangesBeforeItsInstallationIsFoundByItsDigest() throws IOException {
    HealingStage run = new HealingStage(3);
    Node node = run.follower(0);
    run.volume(node).wipe();
    assertThat(run.stage.within(30 * Stage.SECOND, () -> !receivedDatabases(node).isEmpty())).isTrue();
    assertThat(Canary.change(node.disk(), receivedDatabases(node).getFirst())).isTrue();
    run.cluster.ledger().changedCanary(node.id(), false);
    run.assertHeals();
    assertThat(run.stepsOf(node)).contains(HealingStep.DAMAGE_FOUND).doesNotContain(HealingStep.HASH_MISMATCH);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCopyKeepsItsDigestOverARestartDuringItsInstallation(boolean changes) {
    HealingStage run = new HealingStage(3);
    Node node = run.follower(0);
    run.volume(node).wipe();
    assertThat(run.stage.within(30 * SECOND, () -> !receivedDatabases(node).isEmpty())).isTrue();
    assertThat(run.stage.within(SECOND, () -> receivedDatabases(node).isEmpty())).isTrue();
    run.volume(node).stopMachine();

    assertThat(changes && run.volume(node).changeCanary()).isEqualTo(changes);

    run.assertHeals();
    assertThat(run.stepsOf(node).contains(HealingStep.DAMAGE_FOUND)).isEqualTo(changes);
    assertThat(run.stepsOf(node)).doesNotContain(HealingStep.HASH_MISMATCH);
  }

  private static List<Path> receivedDatabases(Node node) {
    Path directory = node.config().snapDir();
    try {
      List<String> names = node.disk().exists(directory) ? node.disk().list(directory) : List.of();
      return names.stream().filter(name -> name.matches("[0-9a-f]+[.]snap[.]db")).map(directory::resolve).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aLoneMemberFindsAChangedValueWithoutAReadAndKeepsItsData() {
    HealingStage run = new HealingStage(1);
    Node node = run.leader();
    assertThat(run.volume(node).changeCanary()).isTrue();
    run.await(() -> run.stepsOf(node).contains(HealingStep.DAMAGE_FOUND));
    run.stage.pass(10 * Stage.SECOND);
    assertThat(run.stepsOf(node)).as("no advice to wait for other members").containsExactly(HealingStep.DAMAGE_FOUND);
    node.kill();
    run.assertWaits(node, "this member founds none");
  }

  @Test
  void aLearnerThatReceivesAChangedCopyWithoutADigestIsReplacedBeforeItVotes() {
    HealingStage run = new HealingStage(3);
    Node node = run.follower(0);
    run.volume(node).wipe();
    run.volume(node).changeNextReceivedDatabase(false);
    run.assertHeals();
    assertThat(run.stepsOf(node)).containsSubsequence(HealingStep.JOINED, HealingStep.SET_ASIDE, HealingStep.JOINED);
    assertThat(run.stepsOf(run.leader())).containsOnlyOnce(HealingStep.PROMOTED);
  }

  @ParameterizedTest
  @CsvSource({"0, cannot use the data directory", "100000, the disk has no room"})
  void aMemberWithAFullDiskWaitsForRoom(long freeBytes, String reason) {
    HealingStage run = new HealingStage(3);
    Node node = run.follower(0);
    node.disk().capacityBytes(node.disk().usedBytes() + freeBytes);
    run.quarantine(node);
    run.assertWaits(node, reason);
    node.disk().capacityBytes(Long.MAX_VALUE);
    run.assertHeals();
  }

  @Test
  void aLeaderThatIsQuarantinedWhileItSendsItsDatabaseSendsNoOther() {
    HealingStage run = new HealingStage(5);
    Node leader = run.leader();
    long leaderId = leader.id();
    AtomicInteger sent = new AtomicInteger();
    run.cluster.network().onDatabase(
        database -> {
          if (database.message().from() == leaderId && sent.incrementAndGet() == 1) {
            run.quarantine(leader);
          }
        });
    run.volume(run.follower(0)).wipe();
    run.assertHeals();
    assertThat(sent).hasValue(1);
    assertThat(run.voters()).doesNotContain(leaderId);
  }

  @Test
  void aMoveThatFailsChangesTheMembershipOnlyOnce() {
    HealingStage run = new HealingStage(3);
    Node node = run.follower(0);
    node.disk().faults(
        (number, kind, path, bytes) ->
            kind == OperationKind.RENAME && path.endsWith("member") ? Fault.IO_ERROR : Fault.NONE);
    run.quarantine(node);
    run.await(() -> run.voters().size() == 2);
    run.assertWaits(node, "cannot use the data directory");
    node.disk().faults(Faults.NONE);
    run.assertHeals();
    assertThat(run.stepsOf(run.leader())).containsOnlyOnce(HealingStep.MEMBER_REMOVED);
  }

  @Test
  void theWaitBetweenReplacementsDoublesUpToTheLimit() throws IOException {
    HealingStage run = new HealingStage(1, 3, HealingStage.OPTIONS.withSetAside(3, 10 * SECOND));
    Node node = run.follower(0);
    List<Long> seconds = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      long begun = run.stage.scheduler.now();
      run.quarantine(node);
      run.assertHeals();
      seconds.add((run.stage.scheduler.now() - begun) / SECOND);
    }
    assertThat(seconds.get(0)).isLessThan(5);
    assertThat(seconds.get(1)).isBetween(9L, 14L);
    assertThat(seconds.get(2)).isBetween(19L, 24L);
    run.quarantine(node);
    run.assertWaits(node, "holds 3 directories, which is the limit");

    run.cluster.healingJudge().wiping(node);
    node.disk().deleteTree(node.config().dataDir().resolve(SetAside.NAME));
    run.assertHeals();
  }

  /// The long tier tries every disk operation from the finding to the promotion.
  @ParameterizedTest
  @EnumSource(names = {"NOTHING", "RANDOM", "EVERYTHING"})
  void aReplacementSurvivesAPowerFailureAtAnyOperation(Survival survival) throws IOException {
    int stride = Tier.count(30, 1);
    for (int operation = 5 * survival.ordinal() % stride; ; operation += stride) {
      HealingStage run = new HealingStage(3);
      Node node = run.follower(0);
      long oldId = node.id();
      run.quarantine(node);
      node.losePowerAfter(operation);
      BooleanSupplier isReplaced = () -> node.id() != oldId && node.configuration().voters().contains(node.id());
      assertThat(run.stage.within(30 * SECOND, () -> node.disk().isOff() || isReplaced.getAsBoolean())).isTrue();
      if (!node.disk().isOff()) {
        assertThat(operation).as("operations of a replacement").isGreaterThan(40);
        return;
      }
      node.losePower(survival);
      run.assertHeals();
      assertThat(Databases.filesBelow(node.disk(), node.config().dataDir().resolve(SetAside.NAME)))
          .as("after a failure at operation %d", operation)
          .filteredOn(file -> file.endsWith("db"))
          .hasSize(node.id() == oldId ? 0 : 1);
      run.cluster.end();
    }
  }
}

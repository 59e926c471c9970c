package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.Segment;
import dev.kvorum.env.store.ObjectStore;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.sim.backup.BackupPlan;
import dev.kvorum.sim.backup.MemoryStore;
import dev.kvorum.sim.backup.StoreFault;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.simdisk.Survival;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.Tier;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members that have lost all their volumes, beside their backup.
class AutoRestoreTest {
  private static final long BUMP = 1_000_000_000;

  private final MemoryStore store = new MemoryStore();
  private BackupKeys keys = BackupKeys.NONE;
  private long seed;

  private RestoreStage empty(int members) {
    return new RestoreStage(++seed, members, keys, store);
  }

  /// The first start, beside an empty store. The cluster runs only while its own stage advances.
  private RestoreStage production(int members) {
    RestoreStage run = empty(members).start().awaitHealth();
    assertThat(run.count(HealingStep.FOUNDED)).isEqualTo(members);
    run.put("precious");
    return run;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void eachLossOfAllVolumesEndsWithTheLastStateAtAHigherRevision(int members) {
    RestoreStage production = production(members);
    production.ask(new Request.LeaseGrant(3_600, 7));
    production.backup.awaitCatchUp();

    RestoreStage restored = empty(members).start();
    restored.assertServes("precious");
    assertThat(restored.revision()).isEqualTo(production.revision() + BUMP);
    assertThat(restored.ask(new Request.LeaseRevoke(7))).isNotInstanceOf(Answer.Refused.class);
    restored.put("later");
    assertThat(unrestored(restored)).containsOnly("");

    RestoreStage again = empty(members).start();
    again.assertServes("later");
    assertThat(again.revision()).isEqualTo(restored.revision() + BUMP);
  }

  @Test
  void aClusterWithAReadReplicaIsRestoredAndTheReplicaJoinsIt() {
    empty(3).withReadReplica().start().awaitHealth().put("precious");
    empty(3).withReadReplica().start().assertServes("precious");
  }

  @Test
  void votersRestoreNothingWhileAReadReplicaHasTheData() {
    RestoreStage run = empty(3).withReadReplica().start().awaitHealth();
    run.put("precious");
    run.cluster.nodes().subList(0, 3).forEach(voter -> new Volume(run.cluster, voter).wipe());

    run.stage.pass(3 * RestoreStage.SILENCE_NANOS);
    assertThat(run.events).anyMatch(event -> event.why().contains("is a read replica with data"));
    assertThat(run.count(HealingStep.RESTORED)).isZero();
  }

  @Test
  void theRevisionPassesThatOfARestoredClusterThatNeverReachedTheStore() {
    production(1);
    RestoreStage restored = empty(1).start();
    restored.await(() -> restored.count(HealingStep.RESTORED) > 0);
    restored.backup.inject(StoreFault.OUTAGE, restored.cluster.nodes());
    restored.assertServes("precious");

    RestoreStage again = empty(1).start();
    again.assertServes("precious");
    assertThat(again.revision()).isEqualTo(restored.revision() + BUMP);
  }

  @ParameterizedTest
  @ValueSource(longs = {-86_400_000, 86_400_000})
  void aQuietClusterThatRunsIsNotRestoredWhateverTheClocksSay(long offsetMillis) {
    RestoreStage production = production(1);
    RestoreStage clone = empty(1);
    clone.first().clock().jump(offsetMillis);
    clone.start();
    for (int second = 0; second < 100; second++) {
      production.stage.pass(SECOND);
      clone.stage.pass(SECOND);
    }
    assertThat(clone.events).isNotEmpty().allMatch(event -> event.why().contains("has not been silent"));
    clone.assertServes("precious");
  }

  @Test
  void membersWaitForTheStoreAlsoAtTheirFirstStart() {
    RestoreStage run = empty(3);
    run.backup.inject(StoreFault.OUTAGE, run.cluster.nodes());
    run.start().assertWaits("the store does not answer");
    run.backup.inject(StoreFault.NONE, run.cluster.nodes());
    assertThat(run.awaitHealth().count(HealingStep.FOUNDED)).isEqualTo(3);
  }

  @Test
  void anOutageOfTheStoreDoesNotCountAsSilence() {
    production(1);
    RestoreStage run = empty(1).start();
    run.stage.pass(20 * SECOND);
    run.backup.inject(StoreFault.OUTAGE, run.cluster.nodes());
    run.assertWaits("the store does not answer");
    run.backup.inject(StoreFault.NONE, run.cluster.nodes());
    run.stage.pass(RestoreStage.SILENCE_NANOS - SECOND);
    assertThat(run.count(HealingStep.RESTORED)).isZero();
    run.assertServes("precious");
  }

  @Test
  void membersWithAnotherKeyOrNoneWait() {
    SplittableRandom random = new SplittableRandom(1);
    keys = BackupPlan.drawKey(random);
    production(1);
    for (BackupKeys other : List.of(BackupPlan.drawKey(random), BackupKeys.NONE)) {
      keys = other;
      empty(1).start().assertWaits("encrypted");
    }
  }

  @Test
  void membersWaitUntilABrokenChainIsRepaired() {
    RestoreStage production = production(1);
    production.put("later");
    String snapshot = store.objects().keySet().stream().filter(name -> name.endsWith(".snapshot")).findAny().get();
    byte[] bytes = store.objects().put(snapshot, new byte[100]);

    RestoreStage run = empty(1).start();
    run.assertWaits(snapshot);
    store.objects().put(snapshot, bytes);
    run.assertServes("later");
  }

  @Test
  void membersWithAnotherTokenOrOtherAddressesOrFewerOfThemWait() {
    production(3);
    empty(1).start().assertWaits("cannot be restored automatically");

    RestoreStage otherToken = empty(1);
    otherToken.first().configure(options -> options.withToken("staging"));
    otherToken.start().assertWaits("another token");

    RestoreStage moved = empty(1);
    moved.first().advertise(Node.urls("staging"));
    moved.first().configure(options -> options.withInitial(Map.of("m1", Node.urls("staging"))));
    moved.start().assertWaits("no history of these members");
  }

  @Test
  void aHistoryOfAnEarlierReleaseIsContinuedAndOnlyThenRestored() throws IOException {
    RestoreStage production = production(1);
    History history = production.backup.awaitCatchUp();
    production.first().kill();
    Segment tail = history.readSegment(Objects.requireNonNull(history.tail()));
    ObjectStore.Content withoutOwner =
        out -> {
          tail.header().toBuilder().clearOwner().clearLineage().clearIdleMillis().build().writeDelimitedTo(out);
          out.write(tail.records().array(), tail.records().arrayOffset(), tail.records().limit());
        };
    history.write(tail.name(), 0, withoutOwner, new SplittableRandom(1));
    empty(1).start().assertWaits("an earlier release");

    assertThat(production.put("later")).isEqualTo(history);
    assertThat(production.backup.examine(production.stage.memory).gaps()).isEmpty();
    empty(1).start().assertServes("later");
  }

  @Test
  void aCloneDoesNotBecomeTheLatest() {
    RestoreStage production = production(1);
    production.backup.checkClone(Clone.Kind.OTHER_ADDRESS);
    production.put("later");
    Map<String, byte[]> before = new TreeMap<>(store.objects());
    empty(1).start().assertServes("later");

    store.objects().keySet().retainAll(before.keySet());
    production.backup.checkClone(Clone.Kind.FORCED);
    production.put("last");
    empty(1).start().assertWaits("several histories");
  }

  @Test
  void anEmptyClusterWithoutTheFlagNamesTheBackupAndDeletesNothingOfIt() {
    History history = production(3).put("later");
    Set<String> objects = Set.copyOf(store.objects().keySet());

    RestoreStage run = empty(3).startWithoutFlag().awaitHealth();
    for (int i = 0; i < 3; i++) {
      run.put("new");
    }
    Objects.requireNonNull(run.cluster.leader()).kill();
    run.awaitHealth().stage.pass(15 * SECOND);
    assertThat(unrestored(run)).containsOnly(history.name());
    assertThat(store.objects().keySet()).containsAll(objects);
    empty(3).start().assertWaits("several histories");

    store.objects().keySet().removeAll(objects);
    run.stage.pass(15 * SECOND);
    assertThat(unrestored(run)).containsOnly("");
  }

  @Test
  void anEmptyClusterThatWasNeverUsedDoesNotHideTheBackup() {
    production(1);
    empty(1).startWithoutFlag().awaitHealth().backup.awaitCatchUp();
    empty(1).start().assertServes("precious");
  }

  /// The power fails at one disk operation of the restore after another.
  @Test
  void aPowerFailureDuringTheRestoreLeavesAllOrNothing() {
    production(1);
    Set<String> objects = Set.copyOf(store.objects().keySet());
    boolean isRunning = false;
    for (int operations = 0; !isRunning; operations += Tier.count(7, 1)) {
      store.objects().keySet().retainAll(objects);
      RestoreStage run = empty(1).start();
      run.await(() -> !store.list("restores/").isEmpty());
      run.first().losePowerAfter(operations);
      run.await(() -> run.first().disk().isOff() || run.first().isReady());
      isRunning = run.first().isReady();
      run.first().losePower(Survival.RANDOM);
      run.first().losePowerAfter(Long.MAX_VALUE / 2);
      run.assertServes("precious");
      assertThat(run.cluster.finding()).isNull();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aMemberThatLosesItsVolumeAgainDuringTheRestoreReturns(int member) {
    production(3);
    RestoreStage run = empty(3).start();
    run.await(run.first()::isReady);
    new Volume(run.cluster, run.cluster.nodes().get(member)).wipe();
    run.assertServes("precious");
    assertThat(run.count(HealingStep.RESTORED)).isEqualTo(member == 0 ? 2 : 1);
  }

  private static List<String> unrestored(RestoreStage run) {
    return run.cluster.nodes().stream()
        .map(node -> BackupStage.statusOf(node).progress().getUnrestoredHistory())
        .toList();
  }
}

package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.ship.BackupOptions;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.host.HealingEvent;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.sim.backup.MemoryStore;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `--compact-at-quota` beside a continuous backup. It keeps [MemberConfigs#AT_QUOTA_NANOS] of history.
class CompactAtQuotaTest {
  private static final BackupOptions BACKUP = new BackupOptions(SECOND, 10 * SECOND, 3_600 * SECOND, 0, 10, 1 << 20);

  private final BackupStage run =
      new BackupStage(1, Scenarios.compactingAt(256 << 10), BACKUP, BackupKeys.NONE, new MemoryStore());
  private final List<HealingEvent> events = new ArrayList<>();

  CompactAtQuotaTest() {
    run.cluster.onHealingStep((node, event) -> events.add(event));
  }

  /// The client repeats a put that is refused for lack of space.
  private void writeThroughOneAlarm(Runnable afterEachPut) {
    Request.Put put = Request.Put.of(Bytes.utf8("k0"), Bytes.utf8("v".repeat(10_000)));
    for (int i = 0; i < 100 && count(HealingStep.ALARM_CLEARED) == 0; i++) {
      assertThat(run.stage.ask(run.leader(), put)).isInstanceOf(Answer.Put.class);
      afterEachPut.run();
      run.stage.pass(SECOND / 50);
    }
    assertThat(count(HealingStep.ALARM_CLEARED)).isOne();
    assertThat(count(HealingStep.COMPACTED)).isPositive();
    assertThat(run.cluster.finding()).isNull();
  }

  private long count(HealingStep step) {
    return events.stream().filter(event -> event.step() == step).count();
  }

  @ParameterizedTest
  @ValueSource(longs = {3_600_000, -3_600_000})
  void jumpsOfTheWallClockMakeNoHistoryOldOrYoung(long jumpMillis) {
    long begunNanos = run.stage.scheduler.now();
    writeThroughOneAlarm(() -> run.cluster.nodes().forEach(node -> node.clock().jump(jumpMillis)));
    assertThat(run.cluster.logs().compactions().values())
        .isNotEmpty()
        .allMatch(nanos -> nanos - begunNanos >= MemberConfigs.AT_QUOTA_NANOS);
  }

  @Test
  void theBackupGoesOnWithoutAGap() {
    writeThroughOneAlarm(() -> {});
    run.await(() -> count(HealingStep.DEFRAGMENTED) == 3);
    run.cluster.logs().compactions().forEach(run.stage.memory::compactedByMember);
    run.assertOneHistory(0);
  }

  @Test
  void aDiskWithoutRoomForADefragmentationDoesNotKeepTheAlarm() {
    run.cluster.nodes().forEach(node -> node.disk().capacityBytes(node.disk().usedBytes() + (4 << 20)));
    writeThroughOneAlarm(() -> {});
    assertThat(count(HealingStep.DEFRAGMENTED)).isZero();
    assertThat(events).anyMatch(event -> event.why().contains("no room for a second database"));
  }

  @Test
  void aReadReplicaFollows() {
    for (Node voter : run.cluster.nodes()) {
      voter.configure(options -> options.withLearnersMax(2));
      voter.kill();
      voter.startAfter(0);
      run.stage.pass(SECOND);
      run.await(voter::isReady);
    }
    Node replica = run.cluster.addReadReplica(2);
    replica.healSoon();
    run.await(replica::isReady);
    writeThroughOneAlarm(() -> {});
    run.await(() -> count(HealingStep.DEFRAGMENTED) == 4);
  }
}

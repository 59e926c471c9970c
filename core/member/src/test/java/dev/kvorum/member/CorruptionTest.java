package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.AlarmRequest;
import dev.kvorum.api.etcdserverpb.AlarmType;
import dev.kvorum.bolt.Bolt;
import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.bolt.Bucket;
import dev.kvorum.bolt.Cursor;
import dev.kvorum.bolt.WriteTx;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disks;
import dev.kvorum.member.config.CorruptionOptions;
import dev.kvorum.state.alarm.AlarmMember;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Members whose disks have changed a value behind their backs.
class CorruptionTest {
  private static final long OFTEN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  @TempDir Path root;

  /// Another value for the first key of all: the last byte of its record belongs to that.
  private static void corrupt(Path db) throws Exception {
    try (Bolt bolt = Bolt.open(Disks.ofThisMachine(), db, BoltOptions.defaults()); WriteTx tx = bolt.beginWrite()) {
      Bucket keys = Objects.requireNonNull(tx.root().bucket(Bytes.utf8("key").array()));
      Cursor cursor = keys.cursor();
      assertThat(cursor.first()).isTrue();
      byte[] key = cursor.key();
      byte[] record = cursor.value();
      record[record.length - 1] ^= 1;
      keys.put(key, record);
      tx.commit();
    }
  }

  /// Stops a follower, changes what it holds, and starts it again.
  private static LiveMember corruptFollower(LiveCluster cluster) throws Exception {
    cluster.converge(); // a majority without it may have taken what was put
    int at = cluster.members.indexOf(cluster.follower());
    Path db = cluster.members.get(at).member.config().dbFile();
    cluster.stop(at);
    corrupt(db);
    cluster.restart(at);
    return cluster.members.get(at);
  }

  private static void awaitAlarm(LiveCluster cluster, long accused) {
    AlarmMember alarm = new AlarmMember(accused, dev.kvorum.state.alarm.AlarmType.CORRUPT);
    for (LiveMember live : cluster.members) {
      Await.until(
          "the alarm",
          () -> {
            List<AlarmMember> raised = live.member.alarms();
            assertThat(live.halts).isEmpty();
            assertThat(raised).isSubsetOf(alarm);
            return !raised.isEmpty();
          });
    }
  }

  private static void assertCorrupt(org.assertj.core.api.ThrowableAssert.ThrowingCallable request) {
    assertThatExceptionOfType(EtcdException.class)
        .isThrownBy(request)
        .satisfies(why -> assertThat(why.error()).isEqualTo(EtcdError.CORRUPT));
  }

  @Test
  void aMemberThatHoldsSomethingElseThanTheOthersDoesNotServeAgain() throws Exception {
    try (LiveCluster cluster =
        LiveCluster.found(root, 3, config -> config.withCorruption(checks -> checks.withInitial(true)))) {
      cluster.leader().put("k", "v");
      int at = cluster.members.indexOf(cluster.follower());
      Path db = cluster.members.get(at).member.config().dbFile();
      cluster.stop(at);
      cluster.restart(at);
      cluster.converge();

      cluster.stop(at);
      corrupt(db);
      assertThatThrownBy(() -> cluster.restart(at)).hasMessageContaining("found data inconsistency with peers");
      cluster.leader().put("k", "w");
    }
  }

  /// What a member says of its keys before it has compared them would keep a right one from starting.
  @Test
  void membersThatStartTogetherDoNotWaitForEachOther() throws Exception {
    try (LiveCluster cluster =
        LiveCluster.found(root, 3, config -> config.withCorruption(checks -> checks.withInitial(true)))) {
      cluster.leader().put("k", "v");
      cluster.restartAll();
      cluster.leader().put("k", "w");
      cluster.converge();
    }
  }

  @Test
  void aLeaderFindsTheFollowerThatHoldsSomethingElseAndNobodyWritesAnyMore() throws Exception {
    try (LiveCluster cluster = withChecks(3, checks -> checks.withEveryNanos(OFTEN_NANOS))) {
      LiveMember leader = cluster.leader();
      leader.put("k", "v");
      LiveMember wrong = corruptFollower(cluster);
      long accused = wrong.member.memberId();
      awaitAlarm(cluster, accused);

      assertCorrupt(() -> leader.put("k", "w"));
      assertCorrupt(() -> leader.grant(7, 60));
      assertCorrupt(() -> leader.compact(2, false));
      assertThat(leader.all().getKvsList()).as("reads go on").hasSize(1);
      assertThat(wrong.status().getErrorsList())
          .containsExactly("memberID:" + Long.toUnsignedString(accused) + " alarm:CORRUPT");

      int at = cluster.members.indexOf(cluster.follower());
      cluster.stop(at);
      cluster.restart(at);
      awaitAlarm(cluster, accused);
      assertCorrupt(() -> cluster.members.get(at).put("k", "w"));

      // the alarm stays until it is disarmed, and returns while the cause remains
      leader.alarm(disarm(accused));
      awaitAlarm(cluster, accused);
    }
  }

  private static AlarmRequest disarm(long accused) {
    return AlarmRequest.newBuilder()
        .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
        .setMemberID(accused)
        .setAlarm(AlarmType.CORRUPT)
        .build();
  }

  @Test
  void aCompactionShowsWhoHoldsSomethingElse() throws Exception {
    try (LiveCluster cluster = compared(3)) {
      cluster.leader().put("k", "v");
      LiveMember wrong = corruptFollower(cluster);
      compact(cluster.leader());
      awaitAlarm(cluster, wrong.member.memberId());
    }
  }

  /// With two members, there is no majority to identify the wrong one.
  @Test
  void withoutAMajorityTheAlarmIsAboutTheCluster() throws Exception {
    try (LiveCluster cluster = compared(2)) {
      cluster.leader().put("k", "v");
      corruptFollower(cluster);
      compact(cluster.leader());
      awaitAlarm(cluster, 0);
    }
  }

  private LiveCluster compared(int members) throws Exception {
    return withChecks(members, checks -> checks.withCompactedEveryNanos(OFTEN_NANOS));
  }

  private LiveCluster withChecks(int members, UnaryOperator<CorruptionOptions> checks) throws Exception {
    return LiveCluster.found(root, members, config -> config.withCorruption(checks));
  }

  private static void compact(LiveMember leader) throws Exception {
    long revision = leader.put("other", "v");
    leader.compact(revision, true);
  }
}

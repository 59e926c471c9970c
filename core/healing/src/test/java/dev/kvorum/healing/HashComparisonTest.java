package dev.kvorum.healing;

import static dev.kvorum.healing.HealingFixtures.HEALING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.etcdserverpb.MemberAddRequest;
import dev.kvorum.api.healingpb.SliceAnswer;
import dev.kvorum.api.healingpb.SliceQuery;
import dev.kvorum.bolt.Bolt;
import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.bolt.Bucket;
import dev.kvorum.bolt.WriteTx;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disks;
import dev.kvorum.member.LiveCluster;
import dev.kvorum.member.LiveMember;
import dev.kvorum.member.Member;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingEvent;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.alarm.AlarmMember;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.state.backend.RevisionKey;
import dev.kvorum.state.keys.StoredKv;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Members whose databases were changed in a way that no checksum shows.
class HashComparisonTest {
  private static final long OFTEN_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  @TempDir Path root;

  private interface Edit {
    void apply(Bucket keys) throws IOException;
  }

  private static MemberConfig comparing(MemberConfig config) {
    return config.withHealing(healing -> healing.withDetection(false, 0, OFTEN_NANOS));
  }

  private static MemberConfig withoutComparison(MemberConfig config) {
    return config.withHealing(healing -> healing.withDetection(healing.checksums(), healing.scrubBytesPerSecond(), 0));
  }

  /// Has the keys `k2` to `k6`, each at the revision in its name.
  private LiveCluster cluster(int size, UnaryOperator<MemberConfig> changes) throws Exception {
    LiveCluster cluster = LiveCluster.found(root, size, changes, HEALING);
    for (int revision = 2; revision <= 6; revision++) {
      cluster.leader().put("k" + revision, "secret");
    }
    cluster.converge();
    return cluster;
  }

  private static Edit put(long revision, int sub, String key, String value) {
    byte[] record = StoredKv.encode(Bytes.utf8(key).array(), revision, revision, 1, Bytes.utf8(value).array(), 0);
    return keys -> keys.put(RevisionKey.encode(revision, sub), record);
  }

  private static LiveMember restartEdited(LiveCluster cluster, LiveMember live, Edit... edits) throws Exception {
    int at = cluster.members.indexOf(live);
    cluster.stop(at);
    edit(live, edits);
    cluster.restart(at);
    return cluster.members.get(at);
  }

  private static void edit(LiveMember live, Edit... edits) throws IOException {
    edit(live, "key", edits);
  }

  private static void edit(LiveMember live, String bucket, Edit... edits) throws IOException {
    try (Bolt bolt = Bolt.open(Disks.ofThisMachine(), live.member.config().dbFile(), BoltOptions.defaults());
        WriteTx tx = bolt.beginWrite()) {
      for (Edit edit : edits) {
        edit.apply(Objects.requireNonNull(tx.root().bucket(Bytes.utf8(bucket).array())));
      }
      tx.commit();
    }
  }

  private static List<HealingEvent> mismatches(LiveMember live) {
    return live.healing.stream().filter(event -> event.step() == HealingStep.HASH_MISMATCH).toList();
  }

  private static String awaitQuarantine(LiveCluster cluster, LiveMember wrong) {
    Await.until("the quarantine", wrong.member.damage()::isFound);
    assertThat(cluster.members).filteredOn(live -> live.member.damage().isFound()).containsExactly(wrong);
    return mismatches(wrong).getLast().why();
  }

  @Test
  void changedMissingAndExtraRecordsAreNamedSoonAfterAStartWithTheDefaultOptions() throws Exception {
    try (LiveCluster cluster = cluster(3, config -> config)) {
      LiveMember wrong =
          restartEdited(
              cluster, cluster.follower(), put(2, 0, "k2", "secreT"), keys -> keys.delete(RevisionKey.encode(3, 0)),
              put(4, 1, "new\nline", "secret"), put(5, 0, "k5*secret", ""));
      assertThat(awaitQuarantine(cluster, wrong))
          .endsWith(
              ": key \"k2\" at revision 2 has different content, key \"k3\" at revision 3 is missing here,"
                  + " key \"new\\nline\" at revision 4 is missing there,"
                  + " revision 5 has key \"k5*\"... here but key \"k5\" there");
      assertThat(cluster.leader().put("k", "v")).isEqualTo(7);
      assertThat(cluster.leader().member.alarms()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"authUsers, the users differ", "authRoles, the roles differ", "lease, the lease IDs differ"})
  void anExtraUserRoleOrLeaseIsFoundWhileLeasesAreGranted(String bucket, String why) throws Exception {
    try (LiveCluster cluster = cluster(3, HashComparisonTest::comparing)) {
      LiveMember leader = cluster.leader();
      int at = cluster.members.indexOf(cluster.follower());
      byte[] record = bucket.equals("lease") ? new byte[] {8, 7, 16, 100} : new byte[] {10, 1, 'x'};
      cluster.stop(at);
      edit(cluster.members.get(at), bucket, records -> records.put(new byte[] {'x'}, record));
      cluster.restart(at);

      LiveMember wrong = cluster.members.get(at);
      for (int id = 100; id < 10_000 && !wrong.member.damage().isFound(); id++) {
        leader.grant(id, 1_000);
      }
      assertThat(awaitQuarantine(cluster, wrong)).endsWith(why);
    }
  }

  @Test
  void aLostLastRevisionIsNamed() throws Exception {
    try (LiveCluster cluster = cluster(3, HashComparisonTest::comparing)) {
      LiveMember wrong = restartEdited(cluster, cluster.follower(), keys -> keys.delete(RevisionKey.encode(6, 0)));
      assertThat(awaitQuarantine(cluster, wrong))
          .containsSubsequence("revision 5", "here but revision 6", "key \"k6\" at revision 6 is missing here");
    }
  }

  @Test
  void aRevisionThatIsFarAheadIsFoundUnderLoad() throws Exception {
    try (LiveCluster cluster = cluster(3, HashComparisonTest::comparing)) {
      LiveMember leader = cluster.leader();
      LiveMember wrong = restartEdited(cluster, cluster.follower(), put(1_000_000, 0, "far", "v"));
      for (int i = 0; i < 10_000 && !wrong.member.damage().isFound(); i++) {
        leader.put("load", "v");
      }
      assertThat(wrong.member.damage().isFound()).isTrue();
      assertThat(awaitQuarantine(cluster, wrong)).containsPattern("revision 10\\d{5} ");
    }
  }

  @Test
  void laterRoundsReachTheMiddleOfALongHistoryAndListOnlyTenRecords() throws Exception {
    try (LiveCluster cluster = cluster(3, HashComparisonTest::withoutComparison)) {
      Edit many =
          keys -> {
            for (int sub = 1; sub < 40_000; sub++) {
              put(3, sub, "many" + sub, "v").apply(keys);
            }
          };
      cluster.close();
      for (LiveMember live : cluster.members) {
        edit(live, many);
      }
      for (int sub = 39_000; sub < 39_012; sub++) {
        edit(cluster.members.getFirst(), put(3, sub, "many" + sub, "w"));
      }
    }
    try (LiveCluster cluster = LiveCluster.found(root, 3, HashComparisonTest::comparing, HEALING)) {
      assertThat(awaitQuarantine(cluster, cluster.members.getFirst()))
          .endsWith("key \"many39009\" at revision 3 has different content, and at least 2 more");
    }
  }

  @Test
  void aQuarantinedMemberIsNoPartOfAMajorityAndEtcdsCheckStillRaisesItsAlarm() throws Exception {
    UnaryOperator<MemberConfig> both =
        config -> comparing(config).withCorruption(checks -> checks.withCompactedEveryNanos(10 * OFTEN_NANOS));
    try (LiveCluster cluster = cluster(3, both)) {
      LiveMember leader = cluster.leader();
      LiveMember first = restartEdited(cluster, cluster.follower(), put(2, 0, "k2", "other"));
      awaitQuarantine(cluster, first);
      leader.compact(6, true);
      AlarmMember alarm = new AlarmMember(first.member.memberId(), AlarmType.CORRUPT);
      Await.until("the alarm", () -> leader.member.alarms().contains(alarm));

      LiveMember third = cluster.members.stream().filter(live -> live != leader && live != first).findAny().get();
      LiveMember second = restartEdited(cluster, third, put(2, 0, "k2", "other"));
      for (LiveMember live : List.of(leader, second)) {
        Await.until(
            "the report", () -> mismatches(live).stream().anyMatch(event -> event.next().contains("decide which")));
        assertThat(live.member.damage().isFound()).isFalse();
      }
    }
  }

  @Test
  void aQueryForALaterIndexOrAnotherMemberOrClusterGetsNoHash() throws Exception {
    try (LiveCluster cluster = cluster(1, config -> config.withRaft(raft -> raft.withTickNanos(OFTEN_NANOS)))) {
      Member member = cluster.leader().member;
      Function<SliceQuery.Builder, CompletableFuture<byte[]>> ask =
          query -> {
            CompletableFuture<byte[]> answer = new CompletableFuture<>();
            Reply<byte[]> reply = Reply.of(answer::complete, answer::completeExceptionally);
            member.peers().call("compare", query.build().toByteArray(), reply);
            return answer;
          };
      SliceQuery own = SliceQuery.newBuilder().setClusterId(member.clusterId()).setMemberId(member.memberId()).build();
      assertThat(SliceAnswer.parseFrom(LiveMember.await(ask.apply(own.toBuilder()))).hasSlice()).isTrue();
      SliceQuery.Builder later = own.toBuilder().setIndex(1000);
      assertThat(SliceAnswer.parseFrom(LiveMember.await(ask.apply(later))).hasSlice()).isFalse();
      for (SliceQuery.Builder other : List.of(own.toBuilder().setClusterId(1), own.toBuilder().setMemberId(1))) {
        assertThatThrownBy(() -> LiveMember.await(ask.apply(other))).hasMessageContaining("another member or cluster");
      }
    }
  }

  @SeededTest
  void writesCompactionsSnapshotsRestartsAndALearnerCauseNoReport(long seed) throws Exception {
    Random random = new Random(seed);
    UnaryOperator<MemberConfig> changes =
        config ->
            comparing(config)
                .withLog(log -> log.withSnapshotEntries(20).withCatchupEntries(5))
                .withCluster(options -> options.withStrictReconfigCheck(false))
                .withCompaction(options -> options.withBatchRevisions(config.name().equals("m0") ? 3 : 1000));
    try (LiveCluster cluster = cluster(3, changes)) {
      AtomicInteger slices = new AtomicInteger();
      cluster.network.answerListener =
          answer -> slices.addAndGet(answer instanceof SliceAnswer slice && slice.hasSlice() ? 1 : 0);
      List<LiveMember> all = new ArrayList<>(cluster.members);
      for (int phase = 0; phase < Tier.count(4, 100); phase++) {
        LiveMember follower = cluster.follower();
        if (phase == 1) {
          all.add(addLearner(cluster));
        } else if (phase % 3 == 2) {
          cluster.network.holdBack(follower.member.memberId());
        } else if (phase % 3 == 0) {
          all.add(restartEdited(cluster, follower));
        }
        write(cluster.leader(), random);
        cluster.network.heal();
        int wanted = slices.get() + 30;
        Await.until("comparisons", () -> slices.get() >= wanted);
      }
      assertThat(all).flatMap(HashComparisonTest::mismatches).isEmpty();
    }
  }

  private static LiveMember addLearner(LiveCluster cluster) throws Exception {
    MemberAddRequest add =
        MemberAddRequest.newBuilder().addAllPeerURLs(LiveCluster.urls("learner")).setIsLearner(true).build();
    LiveMember.ask(reply -> cluster.leader().member.cluster().memberAdd(add, Caller.LOCAL, reply));
    return cluster.join("learner");
  }

  private static void write(LiveMember leader, Random random) throws Exception {
    for (int i = 0; i < 40; i++) {
      leader.put("k" + random.nextInt(8), "v" + i);
      if (random.nextBoolean()) {
        leader.grant(0, 1_000);
        leader.delete("k" + random.nextInt(8));
      }
      if (random.nextInt(8) == 0) {
        leader.compact(leader.member.currentRevision(), false);
      }
    }
  }
}

package dev.kvorum.member;

import static dev.kvorum.member.LiveMember.ask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.DefragmentRequest;
import dev.kvorum.api.etcdserverpb.HashKVRequest;
import dev.kvorum.api.etcdserverpb.HashKVResponse;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kvorum.api.etcdserverpb.MemberAddRequest;
import dev.kvorum.api.etcdserverpb.MemberAddResponse;
import dev.kvorum.api.etcdserverpb.MemberPromoteRequest;
import dev.kvorum.api.etcdserverpb.MemberRemoveRequest;
import dev.kvorum.api.etcdserverpb.MoveLeaderRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.peer.PeerApi;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.Message;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.RequestHeader;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Several members, without sockets: what one says, all do.
class ClusterTest {
  private static final UnaryOperator<MemberConfig> SHORT_LOG =
      config -> config.withLog(log -> log.withSnapshotEntries(100).withCatchupEntries(10));
  private static final UnaryOperator<MemberConfig> UNCHECKED =
      config -> config.withCluster(cluster -> cluster.withStrictReconfigCheck(false));

  @TempDir Path root;

  @Test
  void everyMemberTakesWritesAndReadsWhatAnyOtherAcknowledged() throws Exception {
    try (LiveCluster cluster = LiveCluster.found(root, 3, UnaryOperator.identity())) {
      for (int round = 0; round < 20; round++) {
        LiveMember writer = cluster.members.get(round % 3);
        LiveMember reader = cluster.members.get((round + 1) % 3);
        writer.put("k" + round, "v" + round);
        assertThat(reader.all().getKvsList()).hasSize(round + 1);
      }
      cluster.converge();
    }
  }

  @Test
  void aStoppedMemberCatchesUpFromTheLogWhenItComesBack() throws Exception {
    try (LiveCluster cluster = LiveCluster.found(root, 3, UnaryOperator.identity())) {
      int stopped = cluster.members.indexOf(cluster.follower());
      cluster.stop(stopped);
      for (int i = 0; i < 50; i++) {
        cluster.leader().put("k" + i, "v");
      }
      cluster.restart(stopped);
      cluster.converge();
    }
  }

  @Test
  void aMemberFarBehindIsSentTheDatabaseAndItsWatchersMissNothing() throws Exception {
    try (LiveCluster cluster = LiveCluster.found(root, 3, SHORT_LOG)) {
      LiveMember behind = cluster.follower();
      TestWatch watch = new TestWatch(behind);
      watch.create(
          WatchCreateRequest.newBuilder()
              .setKey(LiveMember.bytes("k"))
              .setRangeEnd(LiveMember.bytes("l"))
              .setStartRevision(2));
      List<Long> seen = new ArrayList<>();
      LiveMember leader = cluster.leader();
      leader.put("k", "before");
      read(watch, seen, 1);
      cluster.network.cutOff(behind.member.memberId());
      for (int i = 0; i < 300; i++) {
        leader.put("k" + i % 7, "v" + i);
      }
      assertThat(behind.member.currentRevision()).isEqualTo(2);
      cluster.network.heal();
      cluster.converge();
      leader.put("k", "after");
      read(watch, seen, 302);
      List<Long> expected = new ArrayList<>();
      for (long revision = 2; revision <= 303; revision++) {
        expected.add(revision);
      }
      assertThat(seen).isEqualTo(expected);
      assertThat(behind.put("mine", "v")).isEqualTo(304);
      int at = cluster.members.indexOf(behind);
      cluster.stop(at);
      cluster.restart(at);
      cluster.converge();
    }
  }

  @Test
  void oneSnapshotComesRightAfterAnotherAndADefragmentationGetsBetweenThem() throws Exception {
    try (LiveCluster cluster = LiveCluster.found(root, 3, SHORT_LOG)) {
      LiveMember behind = cluster.follower();
      LiveMember leader = cluster.leader();
      String large = "x".repeat(100_000); // so that a defragmentation takes several steps
      for (int i = 0; i < 30; i++) {
        leader.put("large", large);
      }
      for (int round = 0; round < 4; round++) {
        cluster.network.cutOff(behind.member.memberId());
        for (int i = 0; i < 150; i++) {
          leader.put("k" + i % 11, "round " + round);
        }
        var defragmented =
            LiveMember.call(
                reply ->
                    behind
                        .member
                        .maintenance()
                        .defragment(DefragmentRequest.getDefaultInstance(), Caller.LOCAL, reply));
        cluster.network.heal();
        long index = leader.member.appliedIndex();
        Await.until("round " + round, () -> behind.member.appliedIndex() >= index);
        defragmented.get(LiveMember.DEADLINE_SECONDS, TimeUnit.SECONDS);
      }
      cluster.converge();
      int at = cluster.members.indexOf(behind);
      cluster.stop(at);
      cluster.restart(at);
      cluster.converge();
      assertThat(cluster.members.get(at).all().getKvsList()).hasSize(12);
    }
  }

  private static void read(TestWatch watch, List<Long> seen, int until) throws Exception {
    while (seen.size() < until) {
      watch.next().getEventsList().forEach(event -> seen.add(event.getKv().getModRevision()));
    }
  }

  @Test
  void aLearnerJoinsIsPromotedAndAMemberIsRemoved() throws Exception {
    try (LiveCluster cluster = LiveCluster.found(root, 1, UNCHECKED)) {
      LiveMember first = cluster.leader();
      first.put("k", "v");
      MemberAddRequest add =
          MemberAddRequest.newBuilder().addAllPeerURLs(LiveCluster.urls("late")).setIsLearner(true).build();
      long id =
          MemberAddResponse.parseFrom(
                  ask(reply -> first.member.cluster().memberAdd(add, Caller.LOCAL, reply)))
              .getMember()
              .getID();
      MemberPromoteRequest promote = MemberPromoteRequest.newBuilder().setID(id).build();
      assertThatExceptionOfType(EtcdException.class)
          .isThrownBy(() -> ask(reply -> first.member.cluster().memberPromote(promote, Caller.LOCAL, reply)))
          .satisfies(why -> assertThat(why.error()).isEqualTo(EtcdError.LEARNER_NOT_READY));
      LiveMember late = cluster.join("late");
      assertThat(late.member.isLearner()).isTrue();
      cluster.converge();
      ask(reply -> late.member.cluster().memberPromote(promote, Caller.LOCAL, reply));
      Await.until("a voter", () -> !late.member.isLearner());
      late.put("k", "w");
      cluster.converge();

      ask(
          reply ->
              first
                  .member
                  .cluster()
                  .memberRemove(
                      MemberRemoveRequest.newBuilder().setID(first.member.memberId()).build(), Caller.LOCAL, reply));
      Await.until("the other leads", late.member::isLeader);
      late.put("k", "x"); // a member can lead before it has published the removal
      assertThat(late.member.membership().members()).hasSize(1);
      assertThat(late.all().getKvs(0).getVersion()).isEqualTo(3);
    }
  }

  @Test
  void leadershipIsHandedOnWhenAskedForAndBeforeAStop() throws Exception {
    try (LiveCluster cluster = LiveCluster.found(root, 3, UnaryOperator.identity())) {
      LiveMember old = cluster.leader();
      LiveMember heir = cluster.follower();
      MoveLeaderRequest move = MoveLeaderRequest.newBuilder().setTargetID(heir.member.memberId()).build();
      assertThatExceptionOfType(EtcdException.class)
          .isThrownBy(() -> ask(reply -> heir.member.maintenance().moveLeader(move, Caller.LOCAL, reply)))
          .satisfies(why -> assertThat(why.error()).isEqualTo(EtcdError.NOT_LEADER));
      ask(reply -> old.member.maintenance().moveLeader(move, Caller.LOCAL, reply));
      Await.until("the heir leads", heir.member::isLeader);
      Semaphore done = new Semaphore(0);
      heir.member.handOver(done::release);
      assertThat(done.tryAcquire(LiveMember.DEADLINE_SECONDS, TimeUnit.SECONDS)).isTrue();
      assertThat(heir.member.isLeader()).isFalse();
      cluster.leader().put("k", "v");
      cluster.converge();
    }
  }

  @Test
  void aLeaseIsRenewedThroughAnyMemberAndOutlivesItsLeader() throws Exception {
    try (LiveCluster cluster = LiveCluster.found(root, 3, UnaryOperator.identity())) {
      LiveMember follower = cluster.follower();
      follower.grant(7, 60);
      follower.put("k", "v", 7);
      assertThat(keepAlive(follower, 7)).isEqualTo(60);
      assertThat(keepAlive(follower, 8)).isZero();
      LeaseTimeToLiveResponse times = follower.timeToLive(7);
      assertThat(times.getGrantedTTL()).isEqualTo(60);
      assertThat(times.getTTL()).isBetween(1L, 60L);
      assertThat(times.getKeysList()).containsExactly(LiveMember.bytes("k"));
      assertThat(follower.timeToLive(8).getTTL()).isEqualTo(-1);

      LiveMember leader = cluster.leader();
      cluster.network.cutOff(leader.member.memberId());
      Await.until(
          "another leader",
          () -> cluster.members.stream().anyMatch(live -> live != leader && live.member.isLeader()));
      assertThat(keepAlive(follower, 7)).isEqualTo(60);
      cluster.network.heal();
      Await.until("one leader", () -> !leader.member.isLeader());
      assertThat(keepAlive(leader, 7)).isEqualTo(60);
      cluster.converge();
    }
  }

  /// The lease still exists on the next leader.
  @Test
  void aLeaseIsRenewedThoughTheLeaderThatWasAskedStops() throws Exception {
    try (LiveCluster cluster = LiveCluster.found(root, 3, config -> config)) {
      LiveMember follower = cluster.follower();
      follower.grant(7, 60);
      cluster.network.refuseNextCall(EtcdError.STOPPED);
      assertThat(keepAlive(follower, 7)).isEqualTo(60);
    }
  }

  @Test
  void aChangeOfTheMembersWaitsForALeader() throws Exception {
    try (LiveCluster cluster = LiveCluster.found(root, 3, UNCHECKED)) {
      LiveMember follower = cluster.follower();
      cluster.network.cutOff(follower.member.memberId());
      Await.until("no leader", () -> !follower.member.hasLeader());
      MemberAddRequest add =
          MemberAddRequest.newBuilder().addAllPeerURLs(LiveCluster.urls("late")).setIsLearner(true).build();
      var added = LiveMember.call(reply -> follower.member.cluster().memberAdd(add, Caller.LOCAL, reply));
      cluster.network.heal();
      LiveMember.await(added);
      assertThat(follower.member.membership().members()).hasSize(4);
    }
  }

  /// An older member that is to take over could not read the log before it.
  @Test
  void theLogIsLetGoOfWhenTheClustersVersionIsLowered() throws Exception {
    try (LiveCluster cluster = LiveCluster.found(root, 1, UnaryOperator.identity())) {
      Member only = cluster.leader().member;
      Bytes lower = Bytes.wrap(RequestCodec.encode(RequestHeader.of(1), new Request.ClusterVersionSet("3.6.0")));
      only.peers().receive(new Message.Propose(only.memberId(), 1, List.of(Entry.normal(0, 0, lower))));
      Path snapshots = only.config().snapDir();
      Await.until("a snapshot", () -> {
        String[] files = snapshots.toFile().list();
        return files != null && Stream.of(files).anyMatch(file -> file.endsWith(".snap"));
      });
    }
  }

  /// What a member asks for as it passes on messages must not hold them up.
  @Test
  void hashesForOthersAreMadeElsewhere() throws Exception {
    try (LiveCluster cluster = LiveCluster.found(root, 1, UnaryOperator.identity())) {
      LiveMember only = cluster.leader();
      only.put("k", "v");
      CompletableFuture<Thread> by = new CompletableFuture<>();
      Reply<PeerApi.KeyHash> reply = Reply.of(_ -> by.complete(Thread.currentThread()), by::completeExceptionally);
      only.member.peers().hashKv(Caller.LOCAL, 0, reply);
      assertThat(by.get(LiveMember.DEADLINE_SECONDS, TimeUnit.SECONDS)).isNotEqualTo(Thread.currentThread());
    }
  }

  /// One has carried out a compaction, another was stopped before, the third took it up after a restart.
  @Test
  void hashesAreEqualBehindCompactionsAndRestarts() throws Exception {
    try (LiveCluster cluster = LiveCluster.found(root, 3, UnaryOperator.identity())) {
      for (int i = 0; i < 200; i++) {
        cluster.leader().put("k" + i % 17, "v" + i);
      }
      cluster.leader().delete("k3");
      int behind = cluster.members.indexOf(cluster.follower());
      cluster.stop(behind);
      cluster.leader().compact(150, true);
      cluster.restart(behind);
      assertEqualHashes(cluster, 0, 150);
      cluster.leader().put("k3", "again");
      long deletion = cluster.leader().put("gone", "v") + 1;
      cluster.leader().delete("gone");
      cluster.leader().compact(deletion, false);
      // As in etcd, a member that applied it only after the restart would answer with the hash of that compaction.
      cluster.awaitApplied();
      cluster.restartAll();
      assertEqualHashes(cluster, 0, deletion);
      assertEqualHashes(cluster, deletion, deletion);
    }
  }

  private static void assertEqualHashes(LiveCluster cluster, long revision, long compacted) throws Exception {
    cluster.converge();
    List<HashKVResponse> hashes = new ArrayList<>();
    HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
    for (LiveMember live : cluster.members) {
      byte[] answer = ask(reply -> live.member.maintenance().hashKv(request, Caller.LOCAL, reply));
      hashes.add(HashKVResponse.parseFrom(answer).toBuilder().clearHeader().build());
    }
    assertThat(hashes).allMatch(hash -> hash.getCompactRevision() == compacted);
    assertThat(hashes).containsOnly(hashes.getFirst());
  }

  private static long keepAlive(LiveMember live, long id) throws Exception {
    LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
    return LeaseKeepAliveResponse.parseFrom(
            ask(reply -> live.member.leases().keepAlive(request, Caller.LOCAL, reply)))
        .getTTL();
  }

  @Test
  void aCertificateUserIsToldToPromoteAtALeaderThatRunsEtcd() throws Exception {
    try (LiveCluster cluster = LiveCluster.found(root, 2, UNCHECKED)) {
      long leader = cluster.leader().member.memberId();
      Member follower = cluster.members.get(cluster.members.getFirst().member.memberId() == leader ? 1 : 0).member;
      cluster.network.carriesNotes = false;
      cluster.network.interceptor = OlderPeer.ETCD::imitate;
      Caller ann = new Caller(null, "ann", "client", Runnable::run).as(new Login("ann", 0));
      MemberPromoteRequest promote = MemberPromoteRequest.newBuilder().setID(1).build();

      assertThatExceptionOfType(EtcdException.class)
          .isThrownBy(() -> ask(reply -> follower.cluster().memberPromote(promote, ann, reply)))
          .withMessageContaining("send the request to the leader");
    }
  }
}

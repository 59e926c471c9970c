package dev.kvorum.member;

import static dev.kvorum.member.LiveMember.ask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.HashKVRequest;
import dev.kvorum.api.etcdserverpb.HashKVResponse;
import dev.kvorum.api.etcdserverpb.MemberAddRequest;
import dev.kvorum.api.etcdserverpb.MemberAddResponse;
import dev.kvorum.api.etcdserverpb.MemberListRequest;
import dev.kvorum.api.etcdserverpb.MemberListResponse;
import dev.kvorum.api.etcdserverpb.MoveLeaderRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.StatusRequest;
import dev.kvorum.api.etcdserverpb.StatusResponse;
import dev.kvorum.member.request.Caller;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The responses of a member without a leader, and which members may become leader.
class LeaderlessTest {
  @TempDir Path root;

  private static CompletableFuture<byte[]> list(LiveMember live, boolean linearizable) {
    MemberListRequest request = MemberListRequest.newBuilder().setLinearizable(linearizable).build();
    return LiveMember.call(reply -> live.member.cluster().memberList(request, Caller.LOCAL, reply));
  }

  private static CompletableFuture<byte[]> get(LiveMember live, boolean serializable) throws Exception {
    RangeRequest request =
        RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setSerializable(serializable).build();
    var range = RequestCodec.decodeRange(request.toByteArray());
    return LiveMember.call(reply -> live.member.kv().range(range, Caller.LOCAL, reply));
  }

  @Test
  void aMemberThatIsCutOffTellsWhatItKnowsAndNoMore() throws Exception {
    try (LiveCluster cluster = LiveCluster.found(root, 3, UnaryOperator.identity())) {
      cluster.leader().put("k", "v");
      cluster.converge();
      LiveMember alone = cluster.follower();
      cluster.network.cutOff(alone.member.memberId());
      Await.until("no leader", () -> !alone.member.hasLeader());
      Await.until("told that it is lost", () -> alone.leadersLost.get() == 1);

      StatusResponse status =
          StatusResponse.parseFrom(
              ask(
                  reply ->
                      alone.member.maintenance().status(StatusRequest.getDefaultInstance(), Caller.LOCAL, reply)));
      assertThat(status.getLeader()).isZero();
      assertThat(status.getErrorsList()).containsExactly("etcdserver: no leader");
      assertThat(alone.member.alarms()).isEmpty();
      assertThat(RangeResponse.parseFrom(LiveMember.await(get(alone, true))).getKvsCount()).isEqualTo(1);
      assertThat(MemberListResponse.parseFrom(LiveMember.await(list(alone, false))).getMembersCount()).isEqualTo(3);
      HashKVResponse hash =
          HashKVResponse.parseFrom(
              ask(
                  reply ->
                      alone.member.maintenance().hashKv(HashKVRequest.getDefaultInstance(), Caller.LOCAL, reply)));
      assertThat(hash.getHashRevision()).isEqualTo(2);

      CompletableFuture<byte[]> read = get(alone, false);
      CompletableFuture<byte[]> members = list(alone, true);
      assertThat(read).isNotDone();
      assertThat(members).isNotDone();
      cluster.network.heal();
      Await.until("a leader", alone.member::hasLeader);
      assertThat(RangeResponse.parseFrom(LiveMember.await(get(alone, false))).getKvsCount()).isEqualTo(1);
      assertThat(MemberListResponse.parseFrom(LiveMember.await(list(alone, true))).getMembersCount()).isEqualTo(3);
    }
  }

  /// A link drops an oversized message, which would lose all waiting requests.
  @Test
  void whatWaitedForALeaderIsHandedToItInSeveralMessages() throws Exception {
    try (LiveCluster cluster = LiveCluster.found(root, 3, UnaryOperator.identity())) {
      LiveMember alone = cluster.follower();
      cluster.network.cutOff(alone.member.memberId());
      Await.until("no leader", () -> !alone.member.hasLeader());
      String value = "v".repeat(400_000);
      List<CompletableFuture<byte[]>> puts = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        puts.add(alone.putSoon("k" + i, value));
      }
      cluster.network.heal();
      for (CompletableFuture<byte[]> put : puts) {
        LiveMember.await(put);
      }
      assertThat(cluster.network.longestProposal.get()).isBetween(1L, 1L << 20);
    }
  }

  @Test
  void leadershipIsMovedToNobodyButAVoter() throws Exception {
    try (LiveCluster cluster =
        LiveCluster.found(
            root, 1, config -> config.withCluster(options -> options.withStrictReconfigCheck(false)))) {
      LiveMember leader = cluster.leader();
      assertBadTransferee(leader, 4711);
      MemberAddRequest add =
          MemberAddRequest.newBuilder().addAllPeerURLs(LiveCluster.urls("late")).setIsLearner(true).build();
      long learner =
          MemberAddResponse.parseFrom(ask(reply -> leader.member.cluster().memberAdd(add, Caller.LOCAL, reply)))
              .getMember()
              .getID();
      assertBadTransferee(leader, learner);
      move(leader, leader.member.memberId());
      assertThat(leader.member.isLeader()).isTrue();
    }
  }

  private static void move(LiveMember leader, long target) throws Exception {
    MoveLeaderRequest request = MoveLeaderRequest.newBuilder().setTargetID(target).build();
    ask(reply -> leader.member.maintenance().moveLeader(request, Caller.LOCAL, reply));
  }

  private static void assertBadTransferee(LiveMember leader, long target) {
    assertThatExceptionOfType(EtcdException.class)
        .isThrownBy(() -> move(leader, target))
        .satisfies(why -> assertThat(why.error()).isEqualTo(EtcdError.BAD_LEADER_TRANSFEREE));
  }
}

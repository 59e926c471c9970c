package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.etcdserverpb.DeleteRangeResponse;
import dev.kvorum.api.etcdserverpb.PutResponse;
import dev.kvorum.api.etcdserverpb.TxnResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.config.BatchSizes;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Delays;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.Resource;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The writes of a quiet client beside those of a noisy one, while the apply loop does not keep up.
class FairProposalsTest {
  private static final Caller NOISY = new Caller(null, null, "10.0.0.1:1", Runnable::run);
  private static final Caller QUIET = new Caller(null, null, "10.0.0.1:2", Runnable::run);
  private static final int FLOOD = 2_000;

  @TempDir Path directory;

  private static CompletableFuture<byte[]> put(LiveMember live, Caller caller, String key) {
    return LiveMember.call(reply -> live.member.kv().put(put(key), caller, reply));
  }

  private static Request.Put put(String key) {
    return Request.Put.of(Bytes.utf8(key), Bytes.utf8("v"));
  }

  private static Delays.Totals totals(LiveMember live) {
    return live.member.fairness().delays().totals(Resource.LOG);
  }

  /// A long election timeout also gives requests a long timeout.
  private MemberConfig config() {
    return LiveMember.config(directory).withRaft(raft -> raft.withElectionTicks(3_000));
  }

  /// @return how many of the noisy client's earlier puts are applied before the quiet client's put
  private static long putsAheadOfTheQuietOne(LiveMember live) throws Exception {
    List<CompletableFuture<byte[]>> noisy = new ArrayList<>();
    CompletableFuture<byte[]> quiet;
    try (var _ = new HeldApplyLoop(live.member)) {
      for (int i = 0; i < FLOOD; i++) {
        noisy.add(put(live, NOISY, "noisy" + i));
      }
      quiet = put(live, QUIET, "quiet");
    }
    for (CompletableFuture<byte[]> put : noisy) {
      LiveMember.await(put);
    }
    return PutResponse.parseFrom(LiveMember.await(quiet)).getHeader().getRevision() - 2;
  }

  @Test
  void aQuietPutOvertakesTheFloodOfAnotherConnectionAndNothingIsRefused() throws Exception {
    try (LiveMember live = LiveMember.start(config())) {
      assertThat(putsAheadOfTheQuietOne(live)).isLessThan(FLOOD / 4);
      assertThat(totals(live).delayed()).isGreaterThan(FLOOD / 2);
    }
  }

  @Test
  void withoutFairAdmissionItWaitsBehindTheFlood() throws Exception {
    MemberConfig config = config().withRequests(requests -> requests.withFair(false));
    try (LiveMember live = LiveMember.start(config)) {
      assertThat(putsAheadOfTheQuietOne(live)).isEqualTo(FLOOD);
    }
  }

  @Test
  void aWaitingWriteWhoseClientHasGoneIsNotProposed() throws Exception {
    try (LiveMember live = LiveMember.start(config())) {
      List<CompletableFuture<byte[]>> noisy = new ArrayList<>();
      try (var _ = new HeldApplyLoop(live.member)) {
        for (int i = 0; i < FLOOD; i++) {
          noisy.add(put(live, NOISY, "noisy" + i));
        }
        Lifetime lifetime = new Lifetime(null, 1);
        var _ = put(live, NOISY.with(lifetime), "abandoned");
        lifetime.end();
        Await.until("the write is dropped", () -> totals(live).dropped() == 1);
      }
      for (CompletableFuture<byte[]> put : noisy) {
        LiveMember.await(put);
      }

      assertThat(live.all().getCount()).isEqualTo(FLOOD);
    }
  }

  @Test
  void largeDeletionsThroughDifferentMembersEnterTheLogOneAtATime() throws Exception {
    BatchSizes tenKeysAreCostly = BatchSizes.DEFAULT.withAdmission(2_000, 64, 100);
    try (LiveCluster cluster = LiveCluster.found(directory, 3, config -> config.withBatches(tenKeysAreCostly))) {
      LiveMember leader = cluster.leader();
      List<LiveMember> followers = cluster.members.stream().filter(member -> !member.equals(leader)).toList();
      for (int i = 0; i < 10; i++) {
        leader.put("a" + i, "v");
        leader.put("b" + i, "v");
      }
      cluster.awaitApplied();
      CompletableFuture<byte[]> second;
      try (var _ = new HeldApplyLoop(leader.member)) {
        LiveMember.await(deletePrefix(followers.getFirst(), "a"));
        second = deletePrefix(followers.getLast(), "b");
        LiveMember.await(put(followers.getLast(), QUIET, "quiet"));
        assertThat(second).isNotDone();
      }

      assertThat(DeleteRangeResponse.parseFrom(LiveMember.await(second)).getDeleted()).isEqualTo(10);
    }
  }

  @Test
  void comparesOfManyRevisionsThroughAFollowerWaitForASlowerLeader() throws Exception {
    BatchSizes twentyKeysAreCostly = BatchSizes.DEFAULT.withAdmission(2_000, 64, 100);
    try (LiveCluster cluster = LiveCluster.found(directory, 3, config -> config.withBatches(twentyKeysAreCostly))) {
      LiveMember leader = cluster.leader();
      LiveMember follower = cluster.members.stream().filter(member -> !member.equals(leader)).findAny().orElseThrow();
      for (int i = 0; i < 20; i++) {
        leader.put("a" + i, "v");
      }
      cluster.awaitApplied();
      CompletableFuture<byte[]> second;
      try (var _ = new HeldApplyLoop(leader.member)) {
        LiveMember.await(compareRevisions(follower, "a"));
        second = compareRevisions(follower, "a");
        LiveMember.await(put(follower, QUIET, "quiet"));
        assertThat(second).isNotDone();
      }

      assertThat(TxnResponse.parseFrom(LiveMember.await(second)).getSucceeded()).isTrue();
    }
  }

  private static CompletableFuture<byte[]> compareRevisions(LiveMember live, String prefix) {
    Compare all = Compare.modRevision(Bytes.utf8(prefix), Compare.Result.GREATER, 0).over(Bytes.utf8(prefix + "~"));
    Request.Txn txn = new Request.Txn(List.of(all), List.of(put("noisy")), List.of());
    return LiveMember.call(reply -> live.member.kv().txn(txn, NOISY, reply));
  }

  private static CompletableFuture<byte[]> deletePrefix(LiveMember live, String prefix) {
    Request.DeleteRange delete = Request.DeleteRange.of(Bytes.utf8(prefix), Bytes.utf8(prefix + "~"));
    return LiveMember.call(reply -> live.member.kv().deleteRange(delete, NOISY, reply));
  }
}

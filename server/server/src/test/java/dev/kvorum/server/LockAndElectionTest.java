package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrpc;
import dev.kvorum.api.etcdserverpb.LeaseRevokeRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.v3electionpb.CampaignRequest;
import dev.kvorum.api.v3electionpb.CampaignResponse;
import dev.kvorum.api.v3electionpb.ElectionGrpc;
import dev.kvorum.api.v3electionpb.LeaderKey;
import dev.kvorum.api.v3electionpb.LeaderRequest;
import dev.kvorum.api.v3electionpb.LeaderResponse;
import dev.kvorum.api.v3electionpb.ProclaimRequest;
import dev.kvorum.api.v3electionpb.ResignRequest;
import dev.kvorum.api.v3lockpb.LockGrpc;
import dev.kvorum.api.v3lockpb.LockRequest;
import dev.kvorum.api.v3lockpb.LockResponse;
import dev.kvorum.api.v3lockpb.UnlockRequest;
import dev.kvorum.testing.Await;
import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Locks and elections for callers without a client library.
class LockAndElectionTest {
  private static final ByteString NAME = ByteString.copyFromUtf8("n");

  @TempDir Path directory;
  private EtcdServer server;
  private ManagedChannel channel;

  @BeforeEach
  void start() throws Exception {
    server = TestServer.start(directory);
    channel = TestServer.channel(server);
    for (int lease = 1; lease <= 4; lease++) {
      LeaseGrpc.newBlockingStub(channel).leaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(600).build());
    }
  }

  @AfterEach
  void stop() throws Exception {
    channel.shutdownNow().awaitTermination(20, TimeUnit.SECONDS);
    server.stop();
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static LeaderRequest ofName() {
    return LeaderRequest.newBuilder().setName(NAME).build();
  }

  private ListenableFuture<LockResponse> lock(long lease) {
    return LockGrpc.newFutureStub(channel).lock(LockRequest.newBuilder().setName(NAME).setLease(lease).build());
  }

  private void unlock(LockResponse held) {
    LockGrpc.newBlockingStub(channel).unlock(UnlockRequest.newBuilder().setKey(held.getKey()).build());
  }

  /// Requests the lock with `lease`, and waits until its key exists, so that the order of the waiters is known.
  private ListenableFuture<LockResponse> queue(long lease) throws Exception {
    ListenableFuture<LockResponse> asked = lock(lease);
    awaitWaiting("n/" + lease, 1);
    return asked;
  }

  private void awaitWaiting(String key, long count) throws Exception {
    RangeRequest range = RangeRequest.newBuilder().setKey(text(key)).setCountOnly(true).build();
    Await.until(key, () -> KVGrpc.newBlockingStub(channel).range(range).getCount() == count);
  }

  private static <A> A get(ListenableFuture<A> future) throws Exception {
    return future.get(20, TimeUnit.SECONDS);
  }

  @Test
  void aLockPassesFromOneToTheNextInTheirOrder() throws Exception {
    LockResponse first = get(queue(1));
    assertThat(first.getKey()).isEqualTo(text("n/1"));
    assertThat(get(lock(1)).getKey()).as("who has it gets it again").isEqualTo(first.getKey());
    ListenableFuture<LockResponse> second = queue(2);
    ListenableFuture<LockResponse> third = queue(3);
    unlock(first);
    LockResponse next = get(second);
    assertThat(next.getKey()).isEqualTo(text("n/2"));
    assertThat(third.isDone()).isFalse();
    unlock(next);
    assertThat(get(third).getKey()).isEqualTo(text("n/3"));
  }

  @Test
  void whoWaitsAndLeavesIsForgotten() throws Exception {
    LockResponse held = get(queue(1));
    ListenableFuture<LockResponse> leaves = queue(2);
    ListenableFuture<LockResponse> stays = queue(3);
    leaves.cancel(true);
    awaitWaiting("n/2", 0);
    unlock(held);
    assertThat(get(stays).getKey()).isEqualTo(text("n/3"));
  }

  /// etcd keeps the caller waiting, and reports the error only when the lock would be granted.
  @Test
  void whoseLeaseEndsWhileHeWaitsIsToldAtOnce() throws Exception {
    get(queue(1));
    ListenableFuture<LockResponse> waits = queue(2);
    LeaseGrpc.newBlockingStub(channel).leaseRevoke(LeaseRevokeRequest.newBuilder().setID(2).build());
    assertThatThrownBy(() -> get(waits)).hasMessageContaining("UNKNOWN: mutex: session is expired");
  }

  @Test
  void aLeaseNobodyGrantedIsRefused() {
    assertThatThrownBy(() -> get(lock(99))).hasMessageContaining("UNKNOWN: etcdserver: requested lease not found");
  }

  private ListenableFuture<CampaignResponse> campaign(long lease, String value) {
    return ElectionGrpc.newFutureStub(channel)
        .campaign(CampaignRequest.newBuilder().setName(NAME).setLease(lease).setValue(text(value)).build());
  }

  @Test
  void oneLeadsAndEverybodyHearsOfIt() throws Exception {
    var election = ElectionGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
    assertThatThrownBy(() -> election.leader(ofName())).hasMessage("UNKNOWN: election: no leader");
    Iterator<LeaderResponse> heard = election.observe(ofName());
    LeaderKey leader = get(campaign(1, "a")).getLeader();
    assertThat(leader.getKey()).isEqualTo(text("n/1"));
    assertThat(heard.next().getKv().getValue()).isEqualTo(text("a"));

    ListenableFuture<CampaignResponse> next = campaign(2, "b");
    awaitWaiting("n/2", 1);
    election.proclaim(ProclaimRequest.newBuilder().setLeader(leader).setValue(text("c")).build());
    assertThat(heard.next().getKv().getValue()).isEqualTo(text("c"));
    assertThat(election.leader(ofName()).getKv().getValue()).isEqualTo(text("c"));
    assertThat(get(campaign(1, "d")).getLeader()).as("who leads may say so anew").isEqualTo(leader);
    assertThat(heard.next().getKv().getValue()).isEqualTo(text("d"));

    election.resign(ResignRequest.newBuilder().setLeader(leader).build());
    assertThat(get(next).getLeader().getLease()).isEqualTo(2);
    assertThat(heard.next().getKv().getValue()).isEqualTo(text("b"));
    ProclaimRequest late = ProclaimRequest.newBuilder().setLeader(leader).setValue(text("e")).build();
    assertThatThrownBy(() -> election.proclaim(late)).hasMessage("UNKNOWN: election: not leader");
    assertThatThrownBy(() -> election.resign(ResignRequest.getDefaultInstance()))
        .hasMessage("UNKNOWN: \"leader\" field must be provided");
  }
}

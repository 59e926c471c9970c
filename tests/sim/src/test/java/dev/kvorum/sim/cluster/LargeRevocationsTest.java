package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.HealingStage.memberOf;
import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseRevokeRequest;
import dev.kvorum.api.etcdserverpb.MoveLeaderRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.Member;
import dev.kvorum.member.config.BatchSizes;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Delays;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.Resource;
import dev.kvorum.member.write.Contention;
import dev.kvorum.state.request.Request;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LargeRevocationsTest {
  private static final int KEYS = 16_384;
  private static final int KEYS_PER_TXN = 128;

  /// With this window, the revocation of one lease is a flood.
  private static final int WINDOW_COST = BatchSizes.DEFAULT.windowCost() / Contention.FLOOD_FACTOR;

  private final Stage stage = new Stage(1, Scenarios.withWindow(WINDOW_COST));
  private final Cluster cluster = stage.cluster;

  private static void attachKeys(Member member, long lease) {
    for (int first = 0; first < KEYS; first += KEYS_PER_TXN) {
      List<Request.Op> puts =
          IntStream.range(first, first + KEYS_PER_TXN)
              .<Request.Op>mapToObj(
                  i -> new Request.Put(Bytes.utf8(lease + "/" + i), Bytes.EMPTY, lease, false, false, false))
              .toList();
      member.kv().txn(new Request.Txn(List.of(), puts, List.of()), Caller.LOCAL, Reply.of(_ -> {}, _ -> {}));
    }
  }

  /// @return the leader, at which the revocations of the later leases wait for that of the first
  private Node expireLeases(int count) {
    cluster.heal(cluster.nodes());
    stage.ask(cluster.nodes().getFirst(), Request.Put.of(Bytes.utf8("k"), Bytes.EMPTY));
    Node leader = Objects.requireNonNull(cluster.leader());
    Member member = memberOf(leader);
    for (long id = 1; id <= count; id++) {
      LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setID(id).setTTL(10).build();
      member.leases().grant(grant, Caller.LOCAL, Reply.of(_ -> {}, _ -> {}));
    }
    stage.pass(SECOND);
    IntStream.rangeClosed(1, count).forEach(id -> attachKeys(member, id));
    stage.pass(5 * SECOND);
    leader.slowWork(500_000, 0);
    Delays delays = member.fairness().delays();
    assertThat(stage.within(10 * SECOND, () -> delays.totals(Resource.APPLY).waiting() == count - 1))
        .as("the later revocations wait")
        .isTrue();
    return leader;
  }

  @Test
  void oneThatWaitsIsWithdrawnWhenAClientHasRevokedItsLease() {
    Node leader = expireLeases(3);
    Member follower = memberOf(cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow());
    long dropped = memberOf(leader).fairness().delays().totals(Resource.APPLY).dropped();
    LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(3).build();
    follower.leases().revoke(revoke, Caller.LOCAL, Reply.of(_ -> {}, _ -> {}));
    stage.pass(30 * SECOND);

    assertThat(memberOf(leader).fairness().delays().totals(Resource.APPLY).dropped()).isEqualTo(dropped + 1);
  }

  /// The next leader gives the second lease its whole TTL, and may renew it.
  @Test
  void oneWaitsForAnotherAndDoesNotReachTheNextLeader() {
    Node leader = expireLeases(2);
    Member member = memberOf(leader);
    Node target = cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();

    MoveLeaderRequest move = MoveLeaderRequest.newBuilder().setTargetID(target.id()).build();
    member.maintenance().moveLeader(move, Caller.LOCAL, Reply.of(_ -> {}, _ -> {}));
    stage.pass(5 * SECOND);

    assertThat(cluster.leader()).isSameAs(target);
    assertThat(cluster.logs().revocations()).hasSize(1);
  }
}

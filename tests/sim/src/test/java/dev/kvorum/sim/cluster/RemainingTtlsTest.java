package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.HealingStage.memberOf;
import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseRevokeRequest;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kvorum.api.etcdserverpb.MoveLeaderRequest;
import dev.kvorum.member.consensus.LeaderTransfers;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.Message;
import dev.kvorum.sim.client.KeepAliveStream;
import dev.kvorum.sim.net.Weather;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.LongTier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What becomes of leases at a transfer of the leadership. The members are 40 ms apart.
class RemainingTtlsTest {
  private static final long MILLISECOND = SECOND / 1_000;

  private final Stage stage = new Stage(1, Scenarios.quiet(false));
  private final Cluster cluster = stage.cluster;
  private Node leader;
  private Node target;

  @BeforeEach
  void start() {
    cluster.heal(cluster.nodes());
    stage.ask(cluster.nodes().getFirst(), new Request.LeaseGrant(60, 1));
    cluster.network().weather(new Weather(20 * MILLISECOND, 0, 0, 0, 0));
    stage.pass(20 * SECOND);
    findRoles();
  }

  private void findRoles() {
    leader = Objects.requireNonNull(cluster.leader());
    target = cluster.nodes().get((cluster.nodes().indexOf(leader) + 1) % cluster.nodes().size());
  }

  /// As the placement policy does.
  private void beginTransfer() {
    findRoles();
    memberOf(leader).transfers().transferTo(target.id(), LeaderTransfers.Ttls.REMAINING, () -> {}, _ -> {});
  }

  private void transfer() {
    beginTransfer();
    assertThat(stage.within(SECOND, () -> Stage.leads(target))).isTrue();
  }

  private long ttlOf(long id, Node asked) {
    List<Encoded> answers = new ArrayList<>();
    LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder().setID(id).build();
    memberOf(asked).leases().timeToLive(request, Caller.LOCAL, Reply.of(answers::add, _ -> {}));
    assertThat(stage.within(7 * SECOND, () -> !answers.isEmpty())).isTrue();
    try {
      return LeaseTimeToLiveResponse.parseFrom(answers.getFirst().toByteArray()).getTTL();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private long revokedNanos(long id) {
    return cluster.logs().revocations().getOrDefault(id, Long.MAX_VALUE);
  }

  @Test
  void aLeaseEndsAlthoughTheLeaderMovesAgainAndAgain() {
    long granted = stage.scheduler.now();
    stage.ask(leader, new Request.LeaseGrant(15, 2));
    for (int i = 0; i < 12; i++) {
      transfer();
      stage.pass(2 * SECOND);
    }

    assertThat(revokedNanos(2) - granted).isBetween(15 * SECOND, 19 * SECOND);
  }

  @Test
  void theFirstAnswerOfTheNextLeaderHasTheRemainingTtl() {
    transfer();

    assertThat(ttlOf(1, target)).isBetween(39L, 40L);
  }

  @Test
  void aTransferForACutLinkPassesTheTtlsOn() {
    Node third = cluster.nodes().stream().filter(node -> node != leader && node != target).findAny().orElseThrow();
    cluster.network().partition(List.of(leader.address()), List.of(third.address()));
    assertThat(stage.within(10 * SECOND, () -> Stage.leads(target))).isTrue();

    assertThat(ttlOf(1, target)).isBetween(29L, 40L);
  }

  @Test
  void afterAStopEachLeaseGetsItsWholeTtl() {
    leader.terminate(() -> {});
    assertThat(stage.within(2 * SECOND, () -> leader.phase() == Node.Phase.DOWN)).isTrue();

    assertThat(ttlOf(1, target)).isBetween(59L, 61L);
  }

  @Test
  void afterMoveLeaderEachLeaseGetsItsWholeTtl() {
    MoveLeaderRequest move = MoveLeaderRequest.newBuilder().setTargetID(target.id()).build();
    memberOf(leader).maintenance().moveLeader(move, Caller.LOCAL, Reply.of(_ -> {}, _ -> {}));
    assertThat(stage.within(SECOND, () -> Stage.leads(target))).isTrue();

    assertThat(ttlOf(1, target)).isBetween(59L, 61L);
  }

  @Test
  @LongTier
  void aTransferPassesOnMoreTtlsThanOneAnswerHolds() {
    int leases = 100_000;
    List<Encoded> granted = new ArrayList<>();
    for (int id = 2; id < leases + 2; id++) {
      LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setID(id).setTTL(3_600).build();
      memberOf(leader).leases().grant(grant, Caller.LOCAL, Reply.of(granted::add, _ -> {}));
      int asked = id - 1;
      if (asked % 1_000 == 0) {
        assertThat(stage.within(5 * SECOND, () -> granted.size() == asked)).isTrue();
      }
    }
    stage.pass(10 * SECOND);

    transfer();

    for (long id = 2; id < leases + 2; id += 2_500) {
      assertThat(ttlOf(id, target)).isBetween(3_500L, 3_590L);
    }
  }

  /// Each lease is renewed once, at another moment of the transfer, and through each of the members.
  @Test
  void noRenewalAroundATransferIsForgotten() {
    int leases = 120;
    for (long id = 100; id < 100 + leases; id++) {
      stage.ask(leader, new Request.LeaseGrant(30, id));
    }
    stage.pass(5 * SECOND);
    Map<Long, Long> renewedNanos = new TreeMap<>();
    List<KeepAliveStream> streams =
        cluster.nodes().stream()
            .map(node -> new KeepAliveStream(node, "test", one -> renewedNanos.put(one.lease(), one.askedNanos())))
            .toList();
    for (int i = 0; i < leases; i++) {
      if (i == leases / 6) {
        beginTransfer();
      }
      streams.get(i % streams.size()).renew(100 + i);
      stage.pass(3 * MILLISECOND);
    }
    stage.pass(33 * SECOND);

    assertThat(cluster.leader()).isSameAs(target);
    assertThat(renewedNanos)
        .hasSize(leases)
        .allSatisfy((id, nanos) -> assertThat(revokedNanos(id) - nanos).isBetween(30 * SECOND, 32 * SECOND));
  }

  @Test
  void aRenewalAfterAFailedTransferCountsAtTheNextOne() {
    Objects.requireNonNull(target.host()).pause(3 * SECOND);
    cluster.network().cut(leader.address(), target.address());
    beginTransfer();
    stage.pass(4 * SECOND);
    cluster.network().heal();
    new KeepAliveStream(leader, "test", _ -> {}).renew(1);
    stage.pass(3 * SECOND);

    transfer();

    assertThat(ttlOf(1, target)).isBetween(56L, 57L);
  }

  /// The old leader learns that its term is over before it learns that the revocation and the grant are committed.
  @Test
  void aLeaseThatWasGrantedAnewDoesNotGetTheTimeOfTheOldOne() {
    cluster.network().onSend(message -> {
      if (message instanceof Message.Append append && !append.entries().isEmpty() && append.from() == leader.id()) {
        cluster.nodes().forEach(node -> node.slowSyncs(node == target ? 0 : 300 * MILLISECOND));
      }
    });
    Reply<Encoded> ignored = Reply.of(_ -> {}, _ -> {});
    memberOf(leader).leases().revoke(LeaseRevokeRequest.newBuilder().setID(1).build(), Caller.LOCAL, ignored);
    memberOf(leader).leases().grant(
        LeaseGrantRequest.newBuilder().setID(1).setTTL(600).build(), Caller.LOCAL, ignored);
    stage.pass(MILLISECOND);

    beginTransfer();
    assertThat(stage.within(3 * SECOND, () -> Stage.leads(target))).isTrue();

    assertThat(ttlOf(1, target)).isGreaterThan(595);
  }

  @Test
  void aLeaseKeepsItsWholeTtlIfTheOldLeaderFallsSilent() {
    transfer();
    Objects.requireNonNull(leader.host()).pause(60 * SECOND);

    assertThat(ttlOf(1, target)).isBetween(58L, 60L);
  }

  @Test
  void theTimeInWhichNobodyCouldRenewIsNotPassedOnAsUsed() {
    cluster.stall(10 * SECOND);
    beginTransfer();
    stage.pass(11 * SECOND);

    assertThat(ttlOf(1, target)).isGreaterThanOrEqualTo(38);
  }

  @Test
  void aLeaseThatIsAboutToEndOutlivesTheTransferByAnElectionTimeout() {
    stage.pass(39 * SECOND + 500 * MILLISECOND);
    transfer();
    long transferred = stage.scheduler.now();
    stage.pass(3 * SECOND);

    assertThat(revokedNanos(1) - transferred).isBetween(SECOND, 2 * SECOND);
  }
}

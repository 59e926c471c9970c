package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static dev.kvorum.sim.cluster.Stage.leads;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.raft.Message;
import dev.kvorum.sim.client.KeepAliveStream;
import dev.kvorum.sim.client.KeepAliveStream.Response;
import dev.kvorum.sim.net.Weather;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Many renewals on one stream, in a cluster whose members are far apart.
class PipelinedRenewalsTest {
  private static final Weather FAR = new Weather(20_000_000, 0, 0, 0, 0);
  private static final int LEASES = 3;

  private final List<Response> responses = new ArrayList<>();
  private final Stage stage = new Stage(1, Scenarios.quiet(false));
  private final Cluster cluster = stage.cluster;
  private Node leader;
  private Node follower;

  @BeforeEach
  void grantLeasesOfAMinute() {
    cluster.heal(cluster.nodes());
    for (long id = 1; id <= LEASES; id++) {
      stage.ask(cluster.nodes().getFirst(), new Request.LeaseGrant(60, id));
    }
    stage.pass(SECOND); // until the members have told each other that they take renewals in batches
    leader = Objects.requireNonNull(cluster.leader());
    follower = cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
    cluster.network().weather(FAR);
  }

  private KeepAliveStream streamTo(Node node) {
    return new KeepAliveStream(node, "test", responses::add);
  }

  private void awaitResponses(int count, long nanos) {
    stage.within(nanos, () -> responses.size() == count);
    assertThat(responses).hasSize(count);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aThousandRenewalsShareAFewConfirmationsAndAreAnsweredInOrder(boolean atLeader) {
    Set<Bytes> rounds = new HashSet<>();
    cluster.network().onSend(message -> {
      if (message instanceof Message.Heartbeat beat && !beat.context().isEmpty()) {
        rounds.add(beat.context());
      }
    });
    List<Long> ids = LongStream.range(0, 1_000).map(i -> i % (LEASES + 1)).boxed().toList();
    ids.forEach(streamTo(atLeader ? leader : follower)::renew);

    awaitResponses(ids.size(), 60 * SECOND);
    assertThat(rounds).hasSizeBetween(1, 6);
    assertThat(responses).map(Response::lease).isEqualTo(ids);
    assertThat(responses).allMatch(response -> response.ttlSeconds() == (response.lease() == 0 ? 0 : 60));
  }

  /// The request timeout of the forwarded call is 7 s.
  @Test
  void aFollowerDoesNotWaitForAPausedLeaderOnceAnotherIsElected() {
    Objects.requireNonNull(leader.host()).pause(30 * SECOND);
    KeepAliveStream stream = streamTo(follower);
    LongStream.rangeClosed(1, LEASES).forEach(stream::renew);

    assertThat(stage.within(5 * SECOND, () -> cluster.nodes().stream().anyMatch(n -> n != leader && leads(n))))
        .isTrue();
    awaitResponses(LEASES, SECOND / 2);
    assertThat(responses).allMatch(response -> response.ttlSeconds() == 60);
    assertThat(stream.refusal()).isNull();
  }

  /// As in etcd. A client behind a balancer can then send its next renewal to another member in time.
  @ParameterizedTest
  @ValueSource(longs = {0, 200, 400, 600, 800})
  void aLeaderThatIsCutOffRenewsUntilItStepsDown(long cutMillis) {
    stage.pass(cutMillis * 1_000_000);
    cluster.isolate(leader);
    long cutNanos = stage.scheduler.now();
    KeepAliveStream stream = streamTo(leader);
    stream.renew(1);
    awaitResponses(1, SECOND / 2);
    assertThat(responses).map(Response::ttlSeconds).containsExactly(60L);
    assertThat(leader.leasesRenewed()).isEqualTo(1);

    stage.pass(cutNanos + SECOND - stage.scheduler.now());
    assertThat(leads(leader)).isTrue();
    // The last confirmation is up to 0.5 s older than the cut, and counts for two election timeouts.
    while (leads(leader) && stage.scheduler.now() - cutNanos < SECOND * 7 / 5) {
      int count = responses.size();
      stream.renew(1);
      stage.pass(SECOND / 10);
      assertThat(responses.size() == count + 1 || !leads(leader)).as("an answer to renewal %d", count).isTrue();
    }
    assertThat(responses.stream().skip(1)).map(Response::ttlSeconds).containsOnly(59L);

    assertThat(stage.within(SECOND, () -> !leads(leader))).isTrue();
    int answered = responses.size();
    stream.renew(1);
    stage.pass(5 * SECOND);
    assertThat(responses).hasSize(answered);
    assertThat(stream.refusal()).as("after an error, some clients give their lease up").isNull();
  }

  /// etcd waits for an election timeout before it elects, and its new leader adds another.
  @Test
  void anEarlyElectionAfterAKillEndsNoLeaseSoonerThanInEtcd() {
    leader.kill();
    stage.pass(SECOND * 3 / 4);
    assertThat(cluster.nodes()).anyMatch(node -> node != leader && leads(node));
    stage.pass(61 * SECOND);
    streamTo(follower).renew(1);
    awaitResponses(1, SECOND);
    stage.pass(SECOND);
    streamTo(follower).renew(2);
    awaitResponses(2, 2 * SECOND);
    assertThat(responses).map(Response::ttlSeconds).containsExactly(60L, 0L);
  }

  @Test
  void aRenewalLateInTheTtlOutlastsAShortCutOfItsLeader() {
    stage.ask(leader, new Request.LeaseGrant(12, 9));
    stage.pass(8 * SECOND);
    cluster.isolate(leader);
    stage.pass(SECOND);
    KeepAliveStream stream = streamTo(leader);
    stream.renew(9);
    stage.pass(4 * SECOND);
    cluster.network().heal();

    awaitResponses(1, 2 * SECOND);
    assertThat(stream.refusal()).isNull();
  }

  /// Before 3.7.5, etcd's former leader waited for a confirmation of its leadership until the request timeout.
  @Test
  void aLeaderWhoseLogHangsForwardsRenewalsOnceAnotherIsElected() {
    leader.hangLog(60 * SECOND);
    stage.ask(follower, new Request.LeaseGrant(30, 9));
    assertThat(stage.within(10 * SECOND, () -> cluster.nodes().stream().anyMatch(n -> n != leader && leads(n))))
        .isTrue();

    streamTo(leader).renew(1);

    awaitResponses(1, SECOND);
    assertThat(responses).map(Response::ttlSeconds).containsExactly(60L);
  }

  /// The acknowledgements of the first renewal's round wait for the leader's Raft loop.
  @Test
  void aDeposedLeaderDoesNotAnswerWithAConfirmationThatBeganEarlier() {
    AtomicBoolean acknowledged = new AtomicBoolean();
    cluster.network().onSend(message -> {
      if (message instanceof Message.HeartbeatResponse response && !response.context().isEmpty()) {
        acknowledged.set(true);
      }
    });
    assertThat(stage.within(SECOND, acknowledged::get)).as("the round of a scan for expired leases").isTrue();
    stage.pass(SECOND / 5);
    acknowledged.set(false);
    KeepAliveStream stream = streamTo(leader);
    stream.renew(8); // a batch with an unknown lease is never answered without a confirmation
    stream.renew(1);
    assertThat(stage.within(SECOND, acknowledged::get)).isTrue();
    Objects.requireNonNull(leader.host()).starve("raft", 5 * SECOND);
    stage.pass(SECOND / 10);
    List<Long> others = cluster.nodes().stream().filter(node -> node != leader).map(Node::id).toList();
    cluster.network().partition(List.of(leader.id()), others);
    stage.pass(3 * SECOND);
    stage.ask(follower, new Request.LeaseGrant(30, 9));
    stream.renew(9);
    stage.pass(2 * SECOND);
    cluster.network().heal();

    awaitResponses(3, 10 * SECOND);
    assertThat(responses).map(Response::ttlSeconds).containsExactly(0L, 55L, 30L); // the second is 5 s late
  }

  @Test
  void aLeaseThatHasExpiredDelaysNoOtherStreamAndIsReportedWhenItIsRevoked() {
    stage.ask(leader, new Request.LeaseGrant(2, 9));
    cluster.nodes().stream().filter(node -> node != leader).forEach(node -> node.hangLog(4 * SECOND));
    stage.pass(2 * SECOND + SECOND / 10);
    streamTo(follower).renew(9);
    streamTo(follower).renew(1);

    awaitResponses(1, SECOND / 2);
    awaitResponses(2, 10 * SECOND);
    assertThat(responses).map(Response::lease).containsExactly(1L, 9L);
    assertThat(responses).map(Response::ttlSeconds).containsExactly(60L, 0L);
  }
}

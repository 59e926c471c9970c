package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static dev.kvorum.sim.cluster.Stage.leads;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvorum.api.etcdserverpb.MemberRemoveRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.Message;
import dev.kvorum.sim.world.SimHost;
import dev.kvorum.state.request.Request;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A leader that was paused or cut off while another was elected takes itself for the leader for a while; one whose disk
/// hangs is one still.
class PausedLeaderTest {
  private Stage stage;
  private Cluster cluster;

  private void begin(long seed) {
    stage = new Stage(seed, Scenarios.quiet(false));
    cluster = stage.cluster;
    cluster.heal(cluster.nodes());
  }

  /// What `node` answers to a renewal that reaches it at once: the TTL, a refusal, or nothing.
  private Object renew(Node node, long lease) {
    AtomicReference<Object> heard = askToRenew(node, lease);
    stage.within(30 * SECOND, () -> heard.get() != null);
    return heard.get();
  }

  private AtomicReference<Object> askToRenew(Node node, long lease) {
    SimHost host = node.host();
    AtomicReference<Object> heard = new AtomicReference<>();
    LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    stage.scheduler.spawn(
        host,
        "renewal",
        () ->
            node.member()
                .leases()
                .keepAlive(request, Caller.LOCAL, hearing(heard, PausedLeaderTest::ttlOf)));
    return heard;
  }

  private static Reply<Encoded> hearing(AtomicReference<Object> heard, Function<Encoded, Object> read) {
    return new Reply<>() {
      @Override
      public void complete(Encoded answer) {
        heard.set(read.apply(answer));
      }

      @Override
      public void refuse(EtcdException why) {
        heard.set(why);
      }
    };
  }

  private static Object ttlOf(Encoded answer) {
    try {
      return LeaseKeepAliveResponse.parseFrom(answer.toByteArray()).getTTL();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
  }

  /// It knows nothing of leases granted meanwhile, and must not say that they are gone.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void aLeaderThatWasPausedAnswersForNoLeaseBeforeItKnowsThatItLeads(long seed) {
    begin(seed);
    stage.ask(cluster.nodes().getFirst(), Request.Put.of(Bytes.utf8("k"), Bytes.utf8("v")));
    Node old = cluster.leader();
    assertThat(old).isNotNull();
    old.host().pause(6 * SECOND);
    assertThat(stage.within(5 * SECOND, () -> cluster.nodes().stream().anyMatch(n -> n != old && leads(n))))
        .isTrue();
    Node leader = cluster.nodes().stream().filter(n -> n != old && leads(n)).findFirst().orElseThrow();
    stage.ask(leader, new Request.LeaseGrant(60, 7));
    assertThat(old.host().isPaused()).isTrue();
    assertThat(renew(old, 7)).isEqualTo(60L);
  }

  /// Nobody could renew it meanwhile. Afterwards its time goes on where it stood, and ends.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void aStallOfAllMembersCostsNoLeaseItsLife(long seed) {
    begin(seed);
    stage.ask(cluster.nodes().getFirst(), new Request.LeaseGrant(6, 7));
    stage.pass(4 * SECOND);
    cluster.stall(9 * SECOND);
    stage.pass(9 * SECOND);
    assertThat(renew(cluster.nodes().getLast(), 7)).isEqualTo(6L);
    stage.pass(10 * SECOND);
    assertThat(renew(cluster.nodes().getLast(), 7)).isEqualTo(0L);
  }

  /// It notices that it is cut off up to two election timeouts later; the others may have elected after one.
  @Test
  void aLeaderThatIsCutOffPromisesNoWholeTtlOnceAnotherIsElected() {
    int twoLed = 0;
    for (long seed = 1; seed <= 16; seed++) {
      begin(seed);
      stage.ask(cluster.nodes().getFirst(), new Request.LeaseGrant(60, 7));
      Node old = cluster.leader();
      assertThat(old).isNotNull();
      List<Long> others = cluster.nodes().stream().map(Node::id).filter(id -> id != old.id()).toList();
      cluster.network().partition(List.of(old.id()), others);
      stage.within(30 * SECOND, () -> cluster.nodes().stream().anyMatch(n -> n != old && leads(n)));
      twoLed += leads(old) ? 1 : 0;
      assertThat(renew(old, 7)).as("seed %d", seed).isNotEqualTo(60L);
      cluster.end();
    }
    assertThat(twoLed).isPositive();
  }

  /// It made sure that it leads, and then came to nothing for so long that the next leader gave all leases their time anew.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aLeaseThatRanOutUnderAnEarlierLeaderIsNotEndedThroughTheNext(long seed) {
    begin(seed);
    stage.ask(cluster.nodes().getFirst(), new Request.LeaseGrant(6, 7));
    Node old = cluster.leader();
    assertThat(old).isNotNull();
    AtomicBoolean asks = new AtomicBoolean();
    stage.pass(6 * SECOND); // now it has run out
    cluster.network().onSend(message -> asks.compareAndSet(false, message instanceof Message.Heartbeat beat && !beat.context().isEmpty()));
    assertThat(stage.within(10 * SECOND, asks::get)).as("it looks whether it still leads").isTrue();
    old.host().starve("apply", 5 * SECOND);
    stage.pass(SECOND / 50);
    List<Long> others = cluster.nodes().stream().map(Node::id).filter(id -> id != old.id()).toList();
    cluster.network().partition(List.of(old.id()), others);
    stage.pass(4 * SECOND);
    cluster.network().rejoin(old.id());
    Node leader = cluster.nodes().stream().filter(node -> node != old && leads(node)).findFirst().orElseThrow();
    assertThat(renew(leader, 7)).isEqualTo(6L);
    stage.pass(2 * SECOND);
    assertThat(renew(leader, 7)).isEqualTo(6L);
  }

  /// Raft lets it go on, but another may lead without its hearing of that: at once, if that one is left alone.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aLeaderThatHasAppliedItsRemovalRenewsNoLease(long seed) {
    begin(seed);
    stage.ask(cluster.nodes().getFirst(), new Request.LeaseGrant(60, 7));
    stage.pass(6 * SECOND); // before, members do not count as connected
    Node old = cluster.leader();
    assertThat(old).isNotNull();
    MemberRemoveRequest removal = MemberRemoveRequest.newBuilder().setID(old.id()).build();
    AtomicReference<Object> removed = new AtomicReference<>();
    stage.scheduler.spawn(
        old.host(),
        "removal",
        () -> old.member().cluster().memberRemove(removal, Caller.LOCAL, hearing(removed, answer -> "removed")));
    assertThat(stage.within(5 * SECOND, () -> removed.get() != null)).isTrue();
    assertThat(removed.get()).isEqualTo("removed");
    assertThat(leads(old)).isTrue();
    assertThat(renew(old, 7)).asString().as("neither renewed nor gone").contains("etcdserver: server stopped");
  }

  /// With each renewal it makes sure that it leads: what it asks the others for that would keep them from electing.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aLeaderWhoseDiskHangsIsReplacedThoughItsOfferOfLeadershipIsLost(long seed) {
    begin(seed);
    stage.ask(cluster.nodes().getFirst(), new Request.LeaseGrant(600, 7));
    Node old = cluster.leader();
    assertThat(old).isNotNull();
    cluster.network().onSend(message -> {
      if (message instanceof Message.TimeoutNow offer) {
        cluster.network().cut(offer.from(), offer.to());
        stage.scheduler.after(SECOND / 1_000, cluster.network()::heal);
      }
    });
    old.hangLog(600 * SECOND);
    Request.Put put = Request.Put.of(Bytes.utf8("k"), Bytes.EMPTY);
    stage.scheduler.spawn(
        old.host(),
        "put",
        () -> old.member().kv().put(put, Caller.LOCAL, hearing(new AtomicReference<>(), answer -> "done")));
    for (int i = 0; i < 50; i++) {
      askToRenew(old, 7);
      stage.pass(SECOND / 5);
    }
    Node leader = cluster.nodes().stream().filter(node -> node != old && leads(node)).findFirst().orElseThrow();
    stage.ask(leader, Request.Put.of(Bytes.utf8("k"), Bytes.utf8("v")));
  }
}

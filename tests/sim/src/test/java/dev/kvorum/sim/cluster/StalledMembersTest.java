package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.etcdserverpb.MemberUpdateRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.Member;
import dev.kvorum.member.lease.RenewalStream;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.Message;
import dev.kvorum.sim.client.KeepAliveStream;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A leader gives way if others do better, and only then.
class StalledMembersTest {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final long FOR_EVER = 600 * SECOND;

  private static void put(Stage stage, Node node) {
    Member member = HealingStage.memberOf(node);
    stage.scheduler.spawn(
        null, "put", () -> member.kv().put(Request.Put.of(KEY, KEY), Caller.LOCAL, Reply.of(_ -> {}, _ -> {})));
  }

  @ParameterizedTest
  @CsvSource({
    "SLOW_SYNCS, 3, 1200, false", "SLOW_SYNCS, 5, 1200, false", "SLOW_SYNCS, 2, 1200, false",
    "SLOW_SYNCS, 3, 1200, true", "SLOW_SYNCS, 5, 1400, true", "SLOW_SYNCS, 3, 400, true",
    "HUNG_WAL, 3, 8000, false", "HUNG_DATABASE, 3, 8000, false", "STALLED_APPLY, 3, 8000, false",
    "PAUSE, 3, 8000, false"
  })
  void aFaultOfAllMembersStopsNoProgress(CommonFault fault, int members, long millis, boolean killsLeader) {
    CommonFaultRun.Plan plan = new CommonFaultRun.Plan(fault, millis * 1_000_000, killsLeader);
    for (long seed = 1; seed <= 3; seed++) {
      Stage stage = new Stage(seed, Scenarios.quiet(members, false));

      new CommonFaultRun(stage.cluster, plan, stage.random).play();

      assertThat(stage.cluster.finding()).as("seed " + seed).isNull();
    }
  }

  /// The database is written behind, so its stall delays no request while there is memory.
  @ParameterizedTest
  @CsvSource({"HUNG_WAL, 1800", "STALLED_APPLY, 1800", "HUNG_DATABASE, 6000"})
  void aStalledLeaderHandsOverOnce(CommonFault fault, long withinMillis) {
    PlacementStage placed = new PlacementStage(1, 0, 0, 0);
    Node stalled = placed.leader();
    long term = placed.term();

    fault.hit(stalled, FOR_EVER);
    put(placed.stage, placed.follower(0));

    assertThat(placed.stage.within(withinMillis * 1_000_000, () -> !Stage.leads(stalled))).isTrue();
    placed.stage.pass(20 * SECOND);
    assertThat(placed.term()).isEqualTo(term + 1);
    placed.end();
  }

  @ParameterizedTest
  @EnumSource(names = {"HUNG_WAL", "HUNG_DATABASE", "STALLED_APPLY"})
  void aStalledLeaderStaysIfAllAreStalled(CommonFault fault) {
    PlacementStage placed = new PlacementStage(1, 0, 0, 0);

    placed.nodes.forEach(node -> fault.hit(node, FOR_EVER));
    put(placed.stage, placed.leader());
    placed.stage.pass(30 * SECOND);

    assertThat(placed.transfers()).isZero();
    placed.end();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void whileAllWalsHangLeasesAreRenewedAndDoNotAgeButReadsWait(int members) {
    Stage stage = new Stage(1, Scenarios.quiet(members, false));
    List<Node> nodes = stage.cluster.nodes();
    stage.cluster.heal(nodes);
    stage.ask(nodes.getFirst(), new Request.LeaseGrant(7, 1));
    stage.ask(nodes.getFirst(), new Request.LeaseGrant(7, 2));
    stage.pass(SECOND / 2);
    nodes.forEach(node -> node.hangLog(50 * SECOND)); // each hang takes 25 to 75 s
    put(stage, nodes.getFirst());
    stage.pass(2 * SECOND);
    List<String> reads = new ArrayList<>();
    for (Node node : nodes) {
      Reply<Encoded> reply = Reply.of(_ -> reads.add("ok"), why -> reads.add(why.text()));
      Request.Range range = Request.Range.at(KEY, Bytes.EMPTY, 0);
      stage.scheduler.spawn(null, "read", () -> HealingStage.memberOf(node).kv().range(range, Caller.LOCAL, reply));
    }

    for (int i = 0; i < 20; i++) {
      assertThat(renewAndWait(stage, nodes.get(i % members), 1)).containsExactly(7L);
    }

    assertThat(reads).hasSize(members).containsOnly("etcdserver: request timed out");
    assertThat(renewAndWait(stage, nodes.getFirst(), 2)).containsExactly(7L);
    stage.pass(65 * SECOND);
    assertThat(renewAndWait(stage, nodes.getFirst(), 1)).containsExactly(0L);
  }

  /// The followers commit sooner than the leader can apply, so each renewal waits for several of its syncs. A forwarded
  /// renewal must not wait for them twice.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void aRenewalThatArrivesInTimeKeepsItsLeaseBehindASlowWal(long seed) {
    long directNanos = renewBehindASlowWal(seed, false);
    long forwardedNanos = renewBehindASlowWal(seed, true);

    assertThat(forwardedNanos).isLessThan(directNanos + SECOND / 10);
  }

  /// Renews a lease 0.2 s before its end, checks the answer, and returns how long that took.
  private static long renewBehindASlowWal(long seed, boolean isForwarded) {
    PlacementStage placed = new PlacementStage(seed, 0, 0, 0);
    Node leader = placed.leader();
    Node asked = isForwarded ? placed.follower(0) : leader;
    placed.stage.ask(leader, new Request.LeaseGrant(2, 1));
    leader.slowSyncs(7 * SECOND / 10);

    putTenTimesASecond(placed, 18, () -> false);
    List<Long> ttls = new ArrayList<>();
    long askedNanos = placed.stage.scheduler.now();
    new KeepAliveStream(asked, "test", response -> ttls.add(response.ttlSeconds())).renew(1);
    putTenTimesASecond(placed, 30, () -> !ttls.isEmpty());

    assertThat(ttls).singleElement().isIn(1L, 2L);
    assertThat(leader.memberView().clients().leaseRemainingNanos(1))
        .as("the time that the lease has left, against the answer")
        .isGreaterThanOrEqualTo(ttls.getFirst() * SECOND - RenewalStream.AGE_NANOS_MAX);
    assertThat(Stage.leads(leader)).isTrue();
    return placed.stage.scheduler.now() - askedNanos;
  }

  private static void putTenTimesASecond(PlacementStage placed, int count, BooleanSupplier isOver) {
    for (int i = 0; i < count && !isOver.getAsBoolean(); i++) {
      put(placed.stage, placed.follower(1));
      placed.stage.within(SECOND / 10, isOver);
    }
  }

  /// The TTLs that one renewal is answered with in the next second.
  private static List<Long> renewAndWait(Stage stage, Node node, long lease) {
    List<Long> ttls = new ArrayList<>();
    new KeepAliveStream(node, "test", response -> ttls.add(response.ttlSeconds())).renew(lease);
    stage.pass(SECOND);
    return ttls;
  }

  @Test
  void aHungLeaderStaysIfTheOthersCannotCommitWithoutIt() {
    PlacementStage placed = new PlacementStage(1, 0, 0, 0);
    long term = placed.term();

    List.of(placed.leader(), placed.follower(0)).forEach(node -> node.hangLog(FOR_EVER));
    put(placed.stage, placed.leader());
    placed.stage.pass(30 * SECOND);

    assertThat(placed.transfers()).isZero();
    assertThat(placed.term()).isEqualTo(term);
    placed.end();
  }

  @Test
  void aHungLeaderHandsOverWhenTheOthersHaveRecovered() {
    PlacementStage placed = new PlacementStage(1, 0, 0, 0);
    Node hung = placed.leader();

    placed.nodes.forEach(node -> node.hangLog(node == hung ? FOR_EVER : 20 * SECOND));
    put(placed.stage, hung);

    assertThat(placed.stage.within(10 * SECOND, () -> !Stage.leads(hung))).isFalse();
    assertThat(placed.stage.within(26 * SECOND, () -> !Stage.leads(hung))).isTrue();
    placed.end();
  }

  @Test
  void aFailedTransferDoesNotMakeTheLeaderStepDownAtALaterStall() {
    PlacementStage placed = new PlacementStage(1, 0, 0, 0);
    Node leader = placed.leader();
    List<Message> offers = new ArrayList<>();
    placed.cluster.network().onSend(message -> {
      if (message instanceof Message.TimeoutNow && offers.add(message) && offers.size() == 1) {
        placed.cluster.network().cut(message.from(), message.to());
        placed.stage.scheduler.after(SECOND / 1_000, placed.cluster.network()::heal);
      }
    });
    CommonFault.STALLED_APPLY.hit(leader, 19 * SECOND / 10);
    put(placed.stage, leader);
    placed.stage.pass(30 * SECOND);
    assertThat(offers).hasSize(1);
    assertThat(placed.leader()).isSameAs(leader);

    leader.hangLog(FOR_EVER);
    put(placed.stage, leader);

    assertThat(placed.stage.within(2 * SECOND, () -> !Stage.leads(leader))).isTrue();
    assertThat(offers).hasSize(2);
    placed.end();
  }

  /// The load of a leader can be what stalls its disk.
  @Test
  void transfersBecomeRareIfTheStallFollowsTheLeader() {
    PlacementStage placed = new PlacementStage(1, 0, 0, 0);

    for (int i = 0; i < 240; i++) {
      placed.nodes.forEach(node -> node.slowSyncs(Stage.leads(node) ? 3 * SECOND : 0));
      put(placed.stage, placed.nodes.getFirst());
      placed.stage.pass(SECOND / 2);
    }

    assertThat(placed.transfers()).isBetween(3, 11);
    placed.end();
  }

  @Test
  void aLeaderWhoseWalHangsStillStepsDownWithoutAQuorum() {
    PlacementStage placed = new PlacementStage(1, 0, 0, 0);
    Node leader = placed.leader();
    leader.hangLog(FOR_EVER);
    placed.cut(leader, placed.follower(0));
    placed.cut(leader, placed.follower(1));

    put(placed.stage, leader);

    assertThat(placed.stage.within(8 * SECOND, () -> !Stage.leads(leader))).isTrue();
    placed.end();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 17, 22, 55, 56})
  void aTransferOnSlowDisksTakesOneTerm(long seed) {
    PlacementStage placed = new PlacementStage(seed, 0, 0, 0);
    long term = placed.term();
    Node target = placed.follower(0);
    placed.nodes.forEach(node -> node.slowSyncs(4 * SECOND / 5));
    for (int i = 0; i < 60; i++) {
      placed.stage.scheduler.after(i * SECOND / 4, () -> put(placed.stage, placed.nodes.getFirst()));
    }
    placed.stage.pass(5 * SECOND);

    placed.moveLeader(target);

    assertThat(placed.term()).isEqualTo(term + 1);
    placed.end();
  }

  @Test
  void aChangeOfMembersOnSlowDisksCostsNoElection() {
    PlacementStage placed = new PlacementStage(1, 0, 0, 0);
    long term = placed.term();
    placed.nodes.forEach(node -> node.slowSyncs(2 * SECOND));
    Member leader = HealingStage.memberOf(placed.leader());
    Node follower = placed.follower(0);
    MemberUpdateRequest update =
        MemberUpdateRequest.newBuilder().setID(follower.id()).addAllPeerURLs(Node.urls(follower.name())).build();
    List<String> answers = new ArrayList<>();
    Reply<Encoded> reply = Reply.of(_ -> answers.add("ok"), why -> answers.add(why.text()));

    placed.stage.scheduler.spawn(null, "operator", () -> leader.cluster().memberUpdate(update, Caller.LOCAL, reply));
    placed.stage.pass(15 * SECOND);

    assertThat(answers).containsExactly("ok");
    assertThat(placed.term()).isEqualTo(term);
    placed.end();
  }
}

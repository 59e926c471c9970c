package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.Member;
import dev.kvorum.member.host.Outage;
import dev.kvorum.member.host.ServingStatus;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// What a member tells health checks, and clients that require a leader.
class HealthTest {
  private static final String OK = "ok";
  private static final String TIMED_OUT = "etcdserver: request timed out";
  private static final Bytes KEY = Bytes.utf8("k");

  private static Stage serving(int members) {
    Stage stage = new Stage(1, Scenarios.quiet(members, false));
    stage.cluster.heal(stage.cluster.nodes());
    assertThat(stage.within(30 * SECOND, () -> stage.cluster.nodes().stream().allMatch(Node::isReady))).isTrue();
    stage.pass(3 * SECOND);
    return stage;
  }

  private static Member member(Node node) {
    return Objects.requireNonNull(node.member());
  }

  private static Node leader(Stage stage) {
    return stage.cluster.nodes().stream().filter(Stage::leads).findFirst().orElseThrow();
  }

  private static List<Node> followers(Stage stage) {
    return stage.cluster.nodes().stream().filter(node -> !Stage.leads(node)).toList();
  }

  private static String answer(Stage stage, Consumer<Consumer<String>> ask) {
    return answer(stage, 8 * SECOND, ask);
  }

  private static String answer(Stage stage, long limitNanos, Consumer<Consumer<String>> ask) {
    List<String> answers = new ArrayList<>();
    stage.scheduler.spawn(null, "test", () -> ask.accept(answers::add));
    assertThat(stage.within(limitNanos, () -> !answers.isEmpty())).as("an answer in time").isTrue();
    return answers.getFirst();
  }

  private static Reply<Encoded> reply(Consumer<String> done) {
    return Reply.of(_ -> done.accept(OK), (EtcdException why) -> done.accept(why.text()));
  }

  private static String probe(Stage stage, Node node, boolean linearizable) {
    return answer(
        stage,
        done -> member(node).probe(linearizable, Caller.LOCAL, why -> done.accept(why == null ? OK : why)));
  }

  private static String read(Stage stage, Node node) {
    return read(stage, node, 8 * SECOND);
  }

  private static String read(Stage stage, Node node, long limitNanos) {
    return answer(
        stage,
        limitNanos,
        done -> member(node).kv().range(Request.Range.at(KEY, Bytes.EMPTY, 0), Caller.LOCAL, reply(done)));
  }

  private static void hangWithAPutWaiting(Stage stage, Node node) {
    Member leader = member(leader(stage));
    node.hangLog(40 * SECOND); // the disk draws a time around this
    stage.scheduler.spawn(null, "put", () -> leader.kv().put(Request.Put.of(KEY, KEY), Caller.LOCAL, reply(_ -> {})));
    stage.pass(SECOND / 20);
  }

  @Test
  void aLoneMemberIsAliveButNotHealthyWhileItsLogHangs() {
    Stage stage = serving(1);
    Node node = leader(stage);
    assertThat(probe(stage, node, true)).isEqualTo(OK);

    hangWithAPutWaiting(stage, node);

    assertThat(probe(stage, node, true)).isEqualTo(TIMED_OUT);
    assertThat(probe(stage, node, false)).isEqualTo(OK);
    // A read that waits for a stalled WAL has twice the request timeout.
    assertThat(read(stage, node, 15 * SECOND)).as("the read of `etcdctl endpoint health`").isEqualTo(TIMED_OUT);
    assertThat(Stream.generate(() -> probe(stage, node, true)).limit(10)).as("when the sync returns").endsWith(OK);
    assertThat(read(stage, node)).isEqualTo(OK);
  }

  @Test
  void aMemberWhoseDatabaseHangsIsNotHealthyUntilTheCommitEnds() {
    Stage stage = serving(3);
    Node follower = followers(stage).getFirst();

    follower.hangDatabase(40 * SECOND);
    stage.ask(follower, Request.Put.of(KEY, KEY));
    stage.pass(2 * SECOND);

    assertThat(probe(stage, follower, true)).isEqualTo(TIMED_OUT);
    assertThat(read(stage, follower)).isEqualTo(OK);
    assertThat(Stream.generate(() -> probe(stage, follower, true)).limit(10)).endsWith(OK);
  }

  @Test
  void aShortWaitForTheLogDelaysNoRead() {
    Stage stage = serving(1);
    hangWithAPutWaiting(stage, leader(stage));

    assertThat(read(stage, leader(stage))).isEqualTo(OK);
  }

  @Test
  void aFollowerWhoseLogHangsIsNotHealthy() {
    Stage stage = serving(3);
    Node follower = followers(stage).getFirst();

    hangWithAPutWaiting(stage, follower);

    assertThat(probe(stage, follower, true)).isEqualTo(TIMED_OUT);
    assertThat(probe(stage, leader(stage), true)).isEqualTo(OK);
  }

  @Test
  void aMemberWhoseLogHangsSendsItsClientsAwayAndServesAgainLater() {
    Stage stage = serving(3);
    Member hung = member(followers(stage).getFirst());

    hangWithAPutWaiting(stage, followers(stage).getFirst());

    assertThat(stage.within(6 * SECOND, () -> hung.serving().sendsClientsAway())).isTrue();
    assertThat(hung.serving().outage()).isEqualTo(Outage.WAL_STALLED);
    assertThat(member(leader(stage)).serving()).isEqualTo(ServingStatus.SERVING);
    assertThat(stage.within(100 * SECOND, () -> hung.serving().outage() == null)).isTrue();
  }

  @Test
  void aLoneMemberWhoseLogHangsKeepsItsClients() {
    Stage stage = serving(1);
    Member lone = member(leader(stage));

    hangWithAPutWaiting(stage, leader(stage));

    assertThat(stage.within(6 * SECOND, () -> lone.serving().outage() != null)).isTrue();
    assertThat(lone.serving()).isEqualTo(new ServingStatus(Outage.WAL_STALLED, false, false));
  }

  @Test
  void noMemberSendsItsClientsAwayWhenAllLogsHang() {
    Stage stage = serving(3);
    List<Member> members = stage.cluster.nodes().stream().map(HealthTest::member).toList();

    followers(stage).forEach(follower -> follower.hangLog(40 * SECOND));
    hangWithAPutWaiting(stage, leader(stage));

    assertThat(stage.within(10 * SECOND, () -> members.stream().anyMatch(one -> one.serving().othersDoBetter())))
        .isFalse();
    assertThat(members).allMatch(one -> one.serving().outage() != null);
  }

  @Test
  void anElectionIsNoOutage() {
    Stage stage = serving(3);
    List<Member> followers = followers(stage).stream().map(HealthTest::member).toList();

    leader(stage).kill();

    assertThat(stage.within(6 * SECOND, () -> followers.stream().anyMatch(one -> one.serving().outage() != null)))
        .isFalse();
  }

  @Test
  void followersAcceptCallsThatRequireALeaderWhileTheyReplaceAKilledOne() {
    Stage stage = serving(3);
    List<Member> followers = followers(stage).stream().map(HealthTest::member).toList();

    leader(stage).kill();

    assertThat(stage.within(SECOND, () -> !followers.stream().allMatch(Member::hasLeader))).isTrue();
    assertThat(stage.within(5 * SECOND, () -> !followers.stream().allMatch(Member::expectsLeader))).isFalse();
  }

  /// etcd's members take up to two election timeouts, too.
  @Test
  void membersWithoutAQuorumRefuseSuchCallsWithinTwoElectionTimeouts() {
    Stage stage = serving(3);
    List<Member> members = stage.cluster.nodes().stream().map(HealthTest::member).toList();
    List<Long> ids = stage.cluster.nodes().stream().map(Node::id).toList();

    stage.cluster.network().partition(ids.subList(0, 1), ids.subList(1, 3));
    stage.cluster.network().partition(ids.subList(1, 2), ids.subList(2, 3));

    assertThat(stage.within(SECOND * 22 / 10, () -> members.stream().noneMatch(Member::expectsLeader))).isTrue();
  }
}

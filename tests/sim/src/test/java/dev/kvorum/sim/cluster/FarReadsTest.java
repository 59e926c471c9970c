package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.Message;
import dev.kvorum.sim.net.Weather;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Linearizable reads in a cluster whose members are 40 ms apart.
class FarReadsTest {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final long MILLISECOND = SECOND / 1_000;
  private static final String OK = "ok";

  private final Stage stage = new Stage(1, Scenarios.quiet(false));
  private final Cluster cluster = stage.cluster;
  private final List<String> answers = new ArrayList<>();
  private Node leader;
  private Node follower;

  @BeforeEach
  void start() {
    cluster.heal(cluster.nodes());
    stage.ask(cluster.nodes().getFirst(), Request.Put.of(KEY, KEY));
    leader = Objects.requireNonNull(cluster.leader());
    follower = cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
    cluster.network().weather(new Weather(20 * MILLISECOND, 0, 0, 0, 0));
    stage.pass(SECOND);
  }

  private void readEveryMillisecond(Node node, int count) {
    Request.Range range = Request.Range.at(KEY, Bytes.EMPTY, 0);
    for (int i = 0; i < count; i++) {
      Reply<Encoded> reply = Reply.of(_ -> answers.add(OK), why -> answers.add(why.text()));
      stage.scheduler.spawn(
          null, "read", () -> Objects.requireNonNull(node.member()).kv().range(range, Caller.LOCAL, reply));
      stage.pass(MILLISECOND);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRoundBeginsEveryFiveMillisecondsWithoutWaitingForTheLast(boolean atLeader) {
    Set<Bytes> rounds = new HashSet<>();
    cluster.network().onSend(message -> {
      if (message instanceof Message.Heartbeat beat && !beat.context().isEmpty()) {
        rounds.add(beat.context());
      }
    });
    long begun = stage.scheduler.now();
    readEveryMillisecond(atLeader ? leader : follower, 500);
    int expected = Math.toIntExact((stage.scheduler.now() - begun) / (5 * MILLISECOND));
    stage.pass(SECOND / 5);

    assertThat(rounds).hasSizeBetween(expected * 3 / 4, expected + 2);
    assertThat(answers).hasSize(500).containsOnly(OK);
  }

  @Test
  void roundsThatGetNoAnswerAreLimited() {
    List<Message> requests = new ArrayList<>();
    cluster.network().onSend(message -> {
      if (message instanceof Message.ReadIndex) {
        requests.add(message);
      }
    });
    Objects.requireNonNull(leader.host()).pause(30 * SECOND);
    long firstRetry = stage.scheduler.now() + 500 * MILLISECOND;
    while (stage.scheduler.now() < firstRetry) { // a step can take longer than a millisecond
      readEveryMillisecond(follower, 1);
    }

    assertThat(requests).hasSize(32);
  }

  @Test
  void readsInFlightAreServedByTheNextLeader() {
    Objects.requireNonNull(leader.host()).pause(30 * SECOND);
    readEveryMillisecond(follower, 100);
    stage.pass(2 * SECOND);

    assertThat(answers).hasSize(100).containsOnly(OK);
  }

  @ParameterizedTest
  @CsvSource({"4, " + OK, "30, etcdserver: request timed out"})
  void readsWaitForTheQuorumAsLongAsTheirTimeLasts(int pauseSeconds, String answer) {
    cluster.nodes().stream().filter(node -> node != follower)
        .forEach(node -> Objects.requireNonNull(node.host()).pause(pauseSeconds * SECOND));
    readEveryMillisecond(follower, 100);
    stage.pass(15 * SECOND);

    assertThat(answers).hasSize(100).containsOnly(answer);
  }

  @Test
  void aReadBehindOneThatWaitsForTheApplyLoopDoesNotTimeOut() {
    CommonFault.STALLED_APPLY.hit(follower, 30 * SECOND);
    stage.ask(leader, Request.Put.of(KEY, KEY));
    readEveryMillisecond(follower, 1);
    stage.pass(SECOND);
    cluster.nodes().stream().filter(node -> node != follower)
        .forEach(node -> Objects.requireNonNull(node.host()).pause(25 * SECOND));
    readEveryMillisecond(follower, 1);
    stage.pass(35 * SECOND);

    assertThat(answers).containsExactly(OK, OK);
  }

  /// The first read has its index before the stall is noticed, and waits for the apply loop.
  @Test
  void aReadThatWaitsForAHungWalHasTwiceTheRequestTimeout() {
    follower.hangLog(600 * SECOND);
    stage.ask(leader, Request.Put.of(KEY, KEY));
    readEveryMillisecond(follower, 1);
    stage.pass(2 * SECOND);
    readEveryMillisecond(follower, 1);
    stage.pass(13 * SECOND);
    assertThat(answers).isEmpty();

    stage.pass(2 * SECOND);
    assertThat(answers).containsExactly("etcdserver: request timed out");
  }

  @Test
  void aReadBehindAnUnansweredOneOutlastsTheRequestTimeout() {
    cluster.nodes().stream().filter(node -> node != follower)
        .forEach(node -> Objects.requireNonNull(node.host()).pause(10 * SECOND));
    readEveryMillisecond(follower, 1);
    stage.pass(SECOND);
    readEveryMillisecond(follower, 1);
    stage.pass(7 * SECOND);
    assertThat(answers).containsExactly("etcdserver: request timed out");

    stage.pass(6 * SECOND);
    assertThat(answers).containsExactly("etcdserver: request timed out", OK);
  }
}

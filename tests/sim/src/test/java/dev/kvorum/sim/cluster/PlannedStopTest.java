package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.HealingStage.memberOf;
import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.etcdserverpb.MoveLeaderRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.Message;
import dev.kvorum.sim.net.Weather;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `SIGTERM` for a leader. The election timeout is 1 s.
class PlannedStopTest {
  private static final Request.Put PUT = Request.Put.of(Bytes.utf8("k"), Bytes.utf8("v"));
  private static final long MILLISECOND = SECOND / 1_000;
  private static final String OK = "ok";

  /// A cluster with a leader and a lease.
  private static final class Run {
    private final List<String> answers = new ArrayList<>();
    final Stage stage;
    final Cluster cluster;
    final Node leader;
    final List<Node> others;
    private final long revision;
    private int puts;

    Run(long seed, int members, long roundTripMillis) {
      stage = new Stage(seed, Scenarios.quiet(members, false, 10_000, 5_000));
      cluster = stage.cluster;
      cluster.heal(cluster.nodes());
      stage.ask(cluster.nodes().getFirst(), new Request.LeaseGrant(600, 1));
      stage.pass(SECOND);
      cluster.network().weather(new Weather(roundTripMillis * MILLISECOND / 2, 0, 0, 0, 0));
      stage.pass(2 * SECOND);
      leader = Objects.requireNonNull(cluster.leader());
      others = cluster.nodes().stream().filter(node -> node != leader).toList();
      revision = memberOf(leader).currentRevision();
    }

    void putThrough(List<Node> nodes) {
      for (Node node : nodes) {
        Reply<Encoded> reply = Reply.of(_ -> answers.add(OK), why -> answers.add(why.text()));
        stage.scheduler.spawn(null, "put", () -> memberOf(node).kv().put(PUT, Caller.LOCAL, reply));
        puts++;
      }
      stage.pass(5 * MILLISECOND);
    }

    /// @return how long the stop has taken
    long stopWhilePutting(List<Node> nodes) {
      long begun = stage.scheduler.now();
      leader.terminate(() -> {});
      while (leader.phase() != Node.Phase.DOWN) {
        putThrough(nodes);
      }
      return stage.scheduler.now() - begun;
    }

    void assertEachPutIsAppliedOnce() {
      assertThat(stage.within(10 * SECOND, () -> answers.size() == puts)).isTrue();
      stage.pass(2 * SECOND);
      assertThat(Set.copyOf(answers)).containsOnly(OK);
      assertThat(memberOf(Objects.requireNonNull(cluster.leader())).currentRevision()).isEqualTo(revision + puts);
      assertThat(cluster.finding()).isNull();
    }
  }

  private static boolean areDown(List<Node> nodes) {
    return nodes.stream().allMatch(node -> node.phase() == Node.Phase.DOWN);
  }

  @ParameterizedTest
  @CsvSource({"1, 3, 1", "2, 3, 40", "3, 3, 100", "4, 3, 200", "5, 3, 300", "6, 5, 100", "7, 5, 300"})
  void noWriteThroughAnotherMemberFails(long seed, int members, long roundTripMillis) {
    Run run = new Run(seed, members, roundTripMillis);
    long term = memberOf(run.leader).raftTerm();
    run.putThrough(run.others);

    long tookNanos = run.stopWhilePutting(run.others);

    run.assertEachPutIsAppliedOnce();
    assertThat(memberOf(run.others.getFirst()).raftTerm()).isEqualTo(term + 1);
    assertThat(tookNanos).isLessThan((12 * roundTripMillis + 150) * MILLISECOND);
  }

  /// The follower hears of the next term long after the old leader has.
  @Test
  void aFollowerThatLearnsOfTheNextLeaderLateLosesNoWrite() {
    Run run = new Run(1, 3, 2);
    run.cluster.network().onSend(message -> {
      if (message instanceof Message.TimeoutNow) {
        Node target = run.others.stream().filter(node -> node.id() == message.to()).findFirst().orElseThrow();
        Node late = run.others.get(1 - run.others.indexOf(target));
        run.cluster.network().cut(target.address(), late.address());
        run.stage.scheduler.after(SECOND / 2, run.cluster.network()::heal);
      }
    });

    run.stopWhilePutting(run.others);
    for (int i = 0; i < 120; i++) {
      run.putThrough(run.others);
    }

    run.assertEachPutIsAppliedOnce();
  }

  @Test
  void aStopRightAfterMoveLeaderFailsNoWrite() {
    Run run = new Run(1, 3, 100);
    MoveLeaderRequest move = MoveLeaderRequest.newBuilder().setTargetID(run.others.getFirst().id()).build();
    memberOf(run.leader).maintenance().moveLeader(move, Caller.LOCAL, Reply.of(_ -> {}, _ -> {}));
    while (Stage.leads(run.leader)) {
      run.putThrough(run.others);
    }

    run.stopWhilePutting(run.others);

    run.assertEachPutIsAppliedOnce();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anotherVoterTakesOverIfTheTargetDiesOrHangs(boolean dies) {
    Run run = new Run(1, 5, 10);
    List<Node> failed = new ArrayList<>();
    run.cluster.network().onSend(message -> {
      if (message instanceof Message.TimeoutNow && failed.isEmpty()) {
        Node target = run.others.stream().filter(node -> node.id() == message.to()).findFirst().orElseThrow();
        failed.add(target);
        Objects.requireNonNull(target.host()).pause(60 * SECOND);
        if (dies) {
          run.stage.scheduler.after(0, target::remove);
        }
      }
    });

    long tookNanos = run.stopWhilePutting(List.of());

    assertThat(run.cluster.leader()).isNotNull().isNotIn(run.leader, failed.getFirst());
    assertThat(tookNanos).isLessThan(dies ? SECOND / 2 : 5 * SECOND / 2);
  }

  @Test
  void aLeaderWhosePeersHaveEndedDoesNotWait() {
    Run run = new Run(1, 3, 10);
    run.others.forEach(Node::stop);
    assertThat(run.stage.within(SECOND, () -> areDown(run.others))).isTrue();

    assertThat(run.stopWhilePutting(List.of())).isLessThan(SECOND / 10);
  }

  @Test
  void aLeaderWhosePeersHangWaitsForAboutAnElectionTimeout() {
    Run run = new Run(1, 3, 10);
    run.others.forEach(node -> Objects.requireNonNull(node.host()).pause(60 * SECOND));

    assertThat(run.stopWhilePutting(List.of())).isLessThan(5 * SECOND / 4);
  }

  @Test
  void aFollowerThatHasBeenHungForLongDelaysNoStop() {
    Run run = new Run(1, 5, 10);
    Objects.requireNonNull(run.others.getFirst().host()).pause(60 * SECOND);
    run.stage.pass(5 * SECOND);

    assertThat(run.stopWhilePutting(run.others.subList(1, 4))).isLessThan(SECOND / 2);
    run.assertEachPutIsAppliedOnce();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 5, 15, 25, 35, 50})
  void membersThatAllStopDoNotWaitForEachOther(long othersLaterMillis) {
    Run run = new Run(1, 3, 10);
    run.leader.terminate(() -> {});
    run.stage.pass(othersLaterMillis * MILLISECOND);
    run.others.forEach(node -> node.terminate(() -> {}));

    assertThat(run.stage.within(SECOND / 2, () -> areDown(run.cluster.nodes()))).isTrue();
  }
}

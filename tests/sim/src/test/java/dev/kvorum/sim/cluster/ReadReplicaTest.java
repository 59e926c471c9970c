package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.HealingStage.memberOf;
import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.MemberPromoteRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.cluster.ReadReplicas;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.sim.client.MemberOperator;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Three voters with `--self-heal`, and members with `--read-replica`.
class ReadReplicaTest {
  private final HealingStage run = new HealingStage(1, 3, HealingStage.OPTIONS.withDefragmentation(50, 500_000));
  private final List<Node> voters = List.copyOf(run.cluster.nodes());

  @Test
  void aReplicaJoinsOnlyWhenAllMembersHaveTheSameLimitWithRoomForAVoter() {
    Node replica = run.cluster.addReadReplica(1);
    replica.healSoon();
    run.assertWaits(replica, "--max-learners=1 leaves no room");

    setLimit(replica, 2);
    run.assertWaits(replica, "has --max-learners=1, and this read replica has 2");
    setLimit(voters.get(0), 2);
    setLimit(voters.get(1), 2);
    run.assertWaits(replica, "has --max-learners=1, and this read replica has 2");

    setLimit(voters.get(2), 2);
    run.assertHeals();
    assertThat(run.voters()).hasSize(3).doesNotContain(replica.id());
  }

  @Test
  void aReplicaServesReadsAndWritesAndRefusesToBePromoted() {
    Node replica = join(1).getFirst();

    run.stage.ask(replica, Request.Put.of(Bytes.utf8("k"), Bytes.utf8("through the replica")));
    assertThat(read(run.leader())).contains("through the replica");
    run.stage.ask(run.leader(), Request.Put.of(Bytes.utf8("k"), Bytes.utf8("at the leader")));
    assertThat(read(replica)).contains("at the leader");

    assertThat(promote(run.leader(), replica)).isEqualTo(ReadReplicas.NOT_PROMOTED);
    assertThat(promote(replica, replica)).isEqualTo(ReadReplicas.NOT_PROMOTED);
    run.volume(replica).stopMachine();
    assertThat(promote(run.leader(), replica)).isEqualTo(ReadReplicas.NOT_PROMOTED);
    assertThat(run.voters()).hasSize(3);
  }

  @Test
  void aLeaderThatCannotAskALearnerWhetherItIsAReplicaDoesNotPromoteIt() {
    Node replica = join(1).getFirst();
    Node leader = run.follower(0);
    run.cluster.network().blockDials(leader.address());
    restart(leader);
    run.stage.moveLeaderTo(leader);
    run.stage.ask(replica, Request.Put.of(Bytes.utf8("k"), Bytes.utf8("the replica has caught up")));

    assertThat(promote(leader, replica).error()).isEqualTo(EtcdError.LEARNER_NOT_READY);
  }

  @Test
  void aReplicaReplacesLostAndDamagedData() {
    List<Node> replicas = join(2);
    List<Long> oldIds = replicas.stream().map(Node::id).toList();
    List<Long> voterIds = run.voters();

    run.volume(replicas.getFirst()).wipe();
    run.quarantine(replicas.getLast());
    run.assertHeals();

    assertThat(replicas.stream().map(Node::id)).doesNotContainAnyElementsOf(oldIds);
    assertThat(run.stepsOf(replicas.getLast())).contains(HealingStep.SET_ASIDE);
    assertThat(run.voters()).isEqualTo(voterIds);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSilentReplicaDoesNotBlockTheReplacementOfAVoter(boolean haveVotersForgottenIt) {
    run.isolate(join(1));
    if (haveVotersForgottenIt) {
      voters.forEach(this::restart);
    }
    Node wiped = voters.getFirst();
    long oldId = wiped.id();

    run.volume(wiped).wipe();
    run.await(() -> wiped.id() != oldId && run.voters().contains(wiped.id()));

    run.cluster.network().heal();
    run.assertHeals();
  }

  @Test
  void aSilentLearnerInTheFreePlaceOfAReplicaDoesNotBlockAJoin() {
    run.cluster.allowLearners(2);
    voters.forEach(this::restart);
    List<Node> added = run.cluster.addMachines(2);
    Node silent = added.getFirst();
    run.cluster.onHealingStep(
        (node, event) -> {
          if (node == silent && event.step() == HealingStep.JOINED) {
            run.isolate(List.of(silent));
          }
        });
    silent.healSoon();
    run.await(() -> run.stepsOf(silent).contains(HealingStep.JOINED));
    voters.forEach(this::restart);

    added.getLast().healSoon();
    run.await(() -> run.voters().size() == 4);

    assertThat(run.cluster.configurations().newest().learners()).hasSize(1);
    assertThat(run.cluster.finding()).isNull();
  }

  @Test
  void aReplicaWhoseDiskHangsDelaysNoWriteAndCatchesUp() {
    Node replica = join(1).getFirst();
    replica.hangLog(60 * SECOND);
    long begun = run.stage.scheduler.now();

    run.write();
    run.stage.ask(run.leader(), Request.Put.of(Bytes.utf8("k"), Bytes.utf8("last")));

    assertThat(run.stage.scheduler.now() - begun).isLessThan(SECOND);
    run.stage.pass(60 * SECOND);
    assertThat(read(replica)).contains("last");
  }

  /// Raft's learner keeps its leader for ever, because it never campaigns.
  @Test
  void aReplicaThatIsCutOffKnowsThatItHasNoLeader() {
    Node replica = join(1).getFirst();

    run.isolate(List.of(replica));
    assertThat(run.stage.within(3 * SECOND, () -> !memberOf(replica).expectsLeader())).isTrue();

    run.cluster.network().heal();
    assertThat(run.stage.within(3 * SECOND, memberOf(replica)::hasLeader)).isTrue();
  }

  @Test
  void aSilentReplicaDoesNotBlockADefragmentation() {
    run.isolate(join(1));
    for (int i = 0; i < 20; i++) {
      run.stage.ask(run.leader(), Request.Put.of(Bytes.utf8("k"), Bytes.utf8("v".repeat(50_000))));
    }
    run.write();

    run.stage.ask(run.leader(), new Request.Compact(memberOf(run.leader()).currentRevision(), false));

    run.await(() -> voters.stream().allMatch(node -> run.stepsOf(node).contains(HealingStep.DEFRAGMENTED)));
  }

  @Test
  void aRunningReplicaGivesUpItsDataWhenTheVotersArePutBackFromCopies() {
    Node replica = join(1).getFirst();
    run.stage.pass(5 * SECOND);
    List<SimDisk> copies = voters.stream().map(node -> node.disk().copy()).toList();
    run.stage.ask(replica, Request.Put.of(Bytes.utf8("k"), Bytes.utf8("after the copies")));
    run.cluster.judgeOnly(Set.of("starts", "runs", "nothing throws")); // there are two histories

    voters.forEach(node -> run.volume(node).restoreFiles(copies.get(voters.indexOf(node))));
    run.await(() -> run.stepsOf(replica).contains(HealingStep.SET_ASIDE));

    run.assertHeals();
    assertThat(read(replica)).doesNotContain("after the copies");
  }

  @Test
  void replicasDoNotMakeUpAHealthyMajority() {
    join(2);
    Node wiped = voters.get(0);
    run.volume(wiped).wipe();
    run.isolate(List.of(voters.get(1)));

    run.assertWaits(wiped, "no leader answers");
  }

  @Test
  void emptyVotersFoundNoClusterWhileAReplicaHasTheData() {
    Node replica = join(1).getFirst();
    voters.forEach(node -> run.volume(node).wipe());
    run.assertWaits(voters.getFirst(), "is a read replica with data");

    run.cluster.nodes().forEach(node -> run.volume(node).wipe());
    run.awaitHealth();
    assertThat(run.stepsOf(replica)).doesNotContain(HealingStep.FOUNDED);
    assertThat(run.voters()).hasSize(3);
  }

  @Test
  void aReplicaOfAFormerClusterDoesNotKeepAVoterFromJoining() {
    Node replica = join(1).getFirst();
    run.cluster.judgeOnly(Set.of("starts", "runs", "nothing throws")); // there are two clusters
    run.isolate(List.of(replica));
    voters.forEach(node -> run.volume(node).wipe());
    run.await(() -> voters.stream().allMatch(Node::isReady));
    run.cluster.network().heal();
    Node wiped = voters.getFirst();

    run.isolate(voters.subList(1, 3)); // so that it hears of the replica first
    run.volume(wiped).wipe();
    run.stage.pass(3 * SECOND);
    run.cluster.network().heal();

    run.await(() -> wiped.isReady() && !memberOf(wiped).isLearner());
    assertThat(memberOf(wiped).clusterId()).isEqualTo(memberOf(voters.getLast()).clusterId());
  }

  @Test
  void aReplicaDoesNotStartOnTheDirectoryOfAVoter() {
    Node voter = run.follower(0);
    voter.makeReadReplica();
    voter.kill();
    voter.startAfter(0);

    assertThat(run.stage.within(10 * SECOND, () -> run.cluster.finding() != null)).isTrue();
    assertThat(String.valueOf(run.cluster.finding())).contains("--read-replica contradicts the data directory");
  }

  @Test
  void aReplicaDoesNotTakeThePlaceOfAVoter() {
    voters.forEach(node -> setLimit(node, 2));
    Node voter = run.follower(0);
    voter.makeReadReplica();
    run.volume(voter).wipe();

    run.assertWaits(voter, "is a voter, and has the peer URL of this read replica");
  }

  @Test
  void aReplicaThatHasMissedAReplacementDoesNotStopTheSecondVoter() {
    Node replica = join(1).getFirst();
    run.remove(voters.stream().filter(node -> node != run.leader()).findFirst().orElseThrow());
    Node first = run.leader();
    Node second = voters.stream().filter(node -> node != first && run.voters().contains(node.id())).findAny().get();
    MemberOperator operator = new MemberOperator(run.cluster, run.stage.random.split());
    run.isolate(List.of(replica));
    run.repeatUntil(() -> operator.remove(second.id()), () -> run.voters().size() == 1);
    run.volume(second).stopMachine();
    run.isolate(List.of(replica, second));
    run.repeatUntil(() -> operator.add(second, false), () -> run.voters().size() == 2);
    run.await(() -> run.cluster.leader() == null);

    run.cluster.network().heal();
    Map<String, List<String>> all =
        Stream.of(first, second, replica).map(Node::name).collect(Collectors.toMap(name -> name, Node::urls));
    second.configure(options -> options.withInitial(all));
    run.volume(second).wipe();

    run.assertHeals();
  }

  private List<Node> join(int count) {
    voters.forEach(node -> setLimit(node, count + 1));
    List<Node> replicas = Stream.generate(() -> run.cluster.addReadReplica(count + 1)).limit(count).toList();
    replicas.forEach(Node::healSoon);
    run.assertHeals();
    return replicas;
  }

  private void setLimit(Node node, int learnersMax) {
    node.configure(options -> options.withLearnersMax(learnersMax));
    restart(node);
  }

  private void restart(Node node) {
    node.kill();
    node.startAfter(0);
    run.stage.pass(SECOND);
    run.await(() -> voters.stream().allMatch(Node::isReady));
  }

  private String read(Node node) {
    return run.stage.ask(node, Request.Range.of(Bytes.utf8("k"), Bytes.EMPTY)).toString();
  }

  private EtcdException promote(Node asked, Node learner) {
    List<EtcdException> refusals = new ArrayList<>();
    MemberPromoteRequest request = MemberPromoteRequest.newBuilder().setID(learner.id()).build();
    Reply<Encoded> reply = Reply.of(answer -> {}, refusals::add);
    run.stage.scheduler.spawn(
        asked.host(), "promotion", () -> memberOf(asked).cluster().memberPromote(request, Caller.LOCAL, reply));
    run.await(() -> !refusals.isEmpty());
    return refusals.getFirst();
  }
}

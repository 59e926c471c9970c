package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.clusterpb.PlannedChange;
import dev.kvorum.api.clusterpb.PlannedMember;
import dev.kvorum.api.etcdserverpb.AlarmRequest;
import dev.kvorum.api.etcdserverpb.AlarmType;
import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.ship.BackupOptions;
import dev.kvorum.backup.ship.BackupStatus;
import dev.kvorum.backup.ship.BackupTarget;
import dev.kvorum.env.Bytes;
import dev.kvorum.healing.join.StartState;
import dev.kvorum.member.Member;
import dev.kvorum.member.config.HealingOptions;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.Message;
import dev.kvorum.sim.backup.MemoryStore;
import dev.kvorum.sim.client.KvClient;
import dev.kvorum.sim.client.MemberOperator;
import dev.kvorum.sim.client.Requests;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.sim.world.Promise;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `etcdctl cluster`, one step off its straight path.
class SuccessorTest {
  private final CommandStage operated = new CommandStage(1);
  private final Stage stage = operated.stage;
  private final List<Node> all = operated.nodes;
  private final Node survivor = all.getFirst();
  private final List<Node> others = all.subList(1, 3);

  @BeforeEach
  void found() {
    operated.awaitVoters(all);
    operated.put(survivor, "before");
  }

  @AfterEach
  void end() {
    operated.cluster.end();
  }

  @ParameterizedTest
  @ValueSource(strings = {"without --cluster-commands", "without --self-heal", "with another token"})
  void aLostMajorityIsFencedWhateverItsFlagsAndJoinsWithTheRightOnes(String flags) {
    for (Node node : others) {
      switch (flags) {
        case "without --cluster-commands" -> node.configureHealing(HealingOptions.DEFAULT.withSelfHeal());
        case "without --self-heal" -> node.configureHealing(HealingOptions.DEFAULT);
        default -> node.configure(options -> options.withToken("another"));
      }
      node.kill();
    }
    operated.awaitVoters(all);
    operated.pass(3 * SECOND);
    operated.shutDown(others);
    CommandClient.Ending result = operated.recover(survivor);
    assertThat(result.text()).contains("before you start them: m2, m3");

    operated.down.clear();
    operated.await("the fence", () -> others.stream().allMatch(node -> node.state() == StartState.FENCED));
    operated.pass(10 * SECOND);
    assertThat(others).noneMatch(Node::isReady);

    for (Node node : others) {
      node.configureHealing(CommandStage.OPTIONS);
      node.configure(options -> options.withToken(Cluster.TOKEN));
      node.kill();
    }
    operated.awaitVoters(all);
  }

  @Test
  void aMajorityThatWasFrozenAcknowledgesNoWriteWhenItWakes() {
    Node leader = others.getFirst();
    stage.moveLeaderTo(leader);
    long thawNanos = stage.scheduler.now() + 30 * SECOND + SECOND / 3; // between two calls of the survivor
    others.forEach(node -> Objects.requireNonNull(node.host()).pause(thawNanos - stage.scheduler.now()));
    operated.cluster.isolate(survivor); // or its calls would wait for them, and be what stops them
    operated.recover(survivor);
    operated.pass(thawNanos - SECOND / 100 - stage.scheduler.now());
    operated.cluster.network().heal();
    Request.Put put = Request.Put.of(Bytes.utf8("after"), Bytes.EMPTY);
    KvClient client = new KvClient(operated.cluster, stage.random, stage.memory, new Requests(stage.random, 1, 1), 2);

    Optional<Answer> answer = stage.on(() -> Optional.ofNullable(client.insist(put, leader, 1)));

    assertThat(answer.filter(Answer.Put.class::isInstance)).isEmpty();
    operated.awaitVoters(all);
  }

  @Test
  void aMajorityThatWakesBesideADeadMemberServesWithinTwoElectionTimeouts() {
    Node leader = others.getFirst();
    stage.moveLeaderTo(leader);
    operated.cluster.isolate(survivor);
    others.forEach(node -> Objects.requireNonNull(node.host()).pause(10 * SECOND));
    operated.pass(10 * SECOND);
    long thawNanos = stage.scheduler.now();
    operated.put(leader, "after");
    assertThat(stage.scheduler.now() - thawNanos).isLessThan(2 * SECOND);
  }

  @Test
  void aReplacedMajorityThatReachesNoSuccessorFindsItInTheBackup() {
    MemoryStore store = new MemoryStore();
    BackupOptions options = new BackupOptions(SECOND / 2, 10 * SECOND, 900 * SECOND, 0, 9, 1 << 20);
    operated.cluster.backUpTo(node -> new BackupTarget("test", store, BackupKeys.NONE, options, stage.random.split()));
    all.forEach(Node::kill);
    operated.awaitVoters(all);
    operated.pass(15 * SECOND);
    operated.shutDown(others);
    operated.recover(survivor);
    operated.pass(15 * SECOND);
    assertThat(replacingHistory(survivor)).isEmpty();

    operated.shutDown(List.of(survivor));
    operated.down.removeAll(others);

    operated.await("the report", () -> others.stream().noneMatch(node -> replacingHistory(node).isEmpty()));
  }

  private static String replacingHistory(Node node) {
    BackupStatus backup = node.backup();
    return backup == null ? "" : backup.progress().getReplacingHistory();
  }

  @Test
  void aRemovedMemberIsNotPartOfTheNextPlanAndStaysOut() {
    byte[] snapshot = operated.snapshot(survivor);
    operated.restore(snapshot, all);
    operated.pass(6 * SECOND);
    Node removed = all.getLast();
    MemberOperator operator = new MemberOperator(operated.cluster, stage.random.split());
    stage.scheduler.spawn(null, "operator", () -> operator.remove(removed.id()));
    List<Node> left = all.subList(0, 2);
    operated.awaitVoters(left);
    operated.shutDown(List.of(removed));

    CommandClient.Ending result = operated.restore(snapshot, left);
    operated.down.clear();
    operated.pass(30 * SECOND);

    assertThat(result.plan().getMembersList()).extracting(PlannedMember::getName).containsExactly("m1", "m2");
    assertThat(removed.state()).isEqualTo(StartState.FENCED);
    operated.awaitVoters(left);
  }

  @Test
  void aMemberThatDiesAsItJoinsKeepsNoOtherOutAndJoinsLater() {
    byte[] snapshot = operated.snapshot(survivor);
    operated.cluster.onState(
        (node, from, to) -> {
          if (from == StartState.JOINING && operated.down.isEmpty()) {
            operated.shutDown(List.of(node));
          }
        });

    CommandClient.Ending result = operated.restore(snapshot, List.of(survivor));

    assertThat(result.text()).contains("is complete", "do not answer");
    operated.awaitVoters(all.stream().filter(node -> !operated.down.contains(node)).toList());
    operated.cluster.onState((node, from, to) -> {});
    operated.down.clear();
    operated.awaitVoters(all);
  }

  @Test
  void aMemberThatIsCutOffAsItJoinsLearnsOfItsRemovalAndJoinsAgain() {
    byte[] snapshot = operated.snapshot(survivor);
    List<Node> cutOff = new ArrayList<>();
    operated.cluster.onState(
        (node, from, to) -> {
          if (from == StartState.JOINING && cutOff.isEmpty()) {
            cutOff.add(node);
            operated.cluster.isolate(node);
          }
        });

    operated.restore(snapshot, List.of(survivor));
    operated.awaitVoters(all.stream().filter(node -> !cutOff.contains(node)).toList());
    operated.cluster.network().heal();

    operated.awaitVoters(all);
  }

  /// Such a member has no address at which to ask, and an etcd leader offers no outline.
  @Test
  void aMemberThatRestartsWithAnEmptyLogFollowsItsLeaderWithoutComparingLogs() {
    Node joiner = restartWithEmptyLog();
    long id = joiner.id();
    List.of(joiner, survivor).forEach(node -> operated.cluster.network().blockDials(node.address()));

    operated.await("it has the log", () -> joiner.member() != null && !joiner.configuration().voters().isEmpty());
    operated.cluster.network().heal();

    operated.awaitVoters(all);
    assertThat(joiner.id()).isEqualTo(id);
  }

  @Test
  void aMemberThatRestartsWithAnEmptyLogAndIsThenRemovedJoinsAgain() {
    Node joiner = restartWithEmptyLog();
    operated.cluster.isolate(joiner);
    operated.awaitVoters(all.stream().filter(node -> node != joiner).toList());
    operated.cluster.network().heal();

    operated.awaitVoters(all);
  }

  /// Kills the first member that joins a successor when it has stored the leader's term, and no entry.
  ///
  /// @return that member, when its next process has checked its data
  private Node restartWithEmptyLog() {
    List<Node> joining = new ArrayList<>();
    AtomicBoolean isKilled = new AtomicBoolean();
    AtomicBoolean hasChecked = new AtomicBoolean();
    operated.cluster.onState(
        (node, from, to) -> {
          if (from == StartState.JOINING && joining.isEmpty()) {
            joining.add(node);
          } else if (from == StartState.CHECKING && joining.contains(node)) {
            hasChecked.set(true);
          }
        });
    operated.cluster.network().onSend(
        message -> {
          boolean isOfJoiner = joining.stream().anyMatch(node -> node.id() == message.from());
          if (message instanceof Message.AppendResponse && isOfJoiner && !isKilled.getAndSet(true)) {
            stage.scheduler.after(0, joining.getFirst()::kill);
          }
        });
    byte[] snapshot = operated.snapshot(survivor);
    operated.begin(CommandStage.restoreOf(snapshot).build(), snapshot, List.of(survivor));
    operated.await("the restart", hasChecked::get);
    return joining.getFirst();
  }

  @Test
  void aRecoveryEndsTheAlarmOfALostMemberAndSaysSo() {
    AlarmRequest alarm =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
            .setAlarm(AlarmType.CORRUPT)
            .setMemberID(all.getLast().id())
            .build();
    Promise<Boolean> isRaised = new Promise<>(stage.scheduler);
    Reply<Encoded> reply = Reply.of(response -> isRaised.keep(true), why -> isRaised.keep(false));
    Member member = Objects.requireNonNull(survivor.member());
    stage.scheduler.spawn(survivor.host(), "alarm", () -> member.maintenance().alarm(alarm, Caller.LOCAL, reply));
    assertThat(stage.on(() -> isRaised.await(SECOND))).isTrue();
    operated.shutDown(others);

    CommandClient.Ending result = operated.recover(survivor);

    assertThat(result.plan().getChangesList())
        .contains(PlannedChange.newBuilder().setSubject("alarms").setNow("CORRUPT").setAfterwards("none").build());
    operated.put(survivor, "after");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestoreBringsBackALockUnlessItRevokesTheLeases(boolean revokes) {
    stage.ask(survivor, new Request.LeaseGrant(600, 7));
    stage.ask(survivor, new Request.Put(Bytes.utf8("lock"), Bytes.EMPTY, 7, false, false, false));
    byte[] snapshot = operated.snapshot(survivor);
    stage.ask(survivor, new Request.LeaseRevoke(7));

    ClusterCommand restore = CommandStage.restoreOf(snapshot).setRevokesLeases(revokes).build();
    CommandClient.Ending result = operated.carryOut(restore, snapshot, all);

    assertThat(result.plan().getWarningsList())
        .anyMatch(warning -> warning.contains((revokes ? "revokes" : "brings back") + " 1 lease with 1 key"));
    assertThat(operated.keysAt(all.getLast())).isEqualTo(revokes ? List.of("before") : List.of("before", "lock"));
  }
}

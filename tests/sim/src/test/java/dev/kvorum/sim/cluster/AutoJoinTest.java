package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.HealingStage.memberOf;
import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.etcdserverpb.MemberRemoveRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.sim.client.MemberOperator;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members that start without data, or on data that does not belong there.
class AutoJoinTest {
  @Test
  void aClusterGrowsFromOneToFiveAndTakesBackAFounderThatListsOnlyItself() {
    HealingStage run = new HealingStage(1);
    for (int size : new int[] {3, 5}) {
      run.cluster.addMachines(2).forEach(Node::healSoon);
      run.assertHeals();
      assertThat(run.voters()).hasSize(size);
    }
    run.volume(run.cluster.nodes().getFirst()).wipe();
    run.assertHeals();
  }

  @Test
  void theSecondVoterTakesItsIdFromAnOperatorAlthoughThereIsALearner() {
    HealingStage run = new HealingStage(1);
    List<Node> added = run.cluster.addMachines(2);
    MemberOperator operator = new MemberOperator(run.cluster, run.stage.random.split());
    run.stage.scheduler.spawn(null, "operator", () -> operator.add(added.getFirst(), true));
    run.stage.pass(SECOND);
    run.stage.scheduler.spawn(null, "operator", () -> operator.add(added.getLast(), false));
    run.await(() -> run.voters().size() == 2 && run.cluster.leader() == null);

    added.forEach(Node::healSoon);

    run.assertHeals();
  }

  /// A learner that has missed the addition does not stop the second voter. One that has it is no proof that the ID is
  /// unused, because a learner can lag.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyTheFirstVoterSaysWhetherTheSecondMayTakeItsId(boolean hasLearnerMissedIt) {
    HealingStage run = new HealingStage(1);
    Node first = run.leader();
    List<Node> added = run.cluster.addMachines(2);
    Node learner = added.getFirst();
    MemberOperator operator = new MemberOperator(run.cluster, run.stage.random.split());
    learner.healSoon();
    assertThat(run.stage.within(10 * SECOND, learner::isReady)).isTrue();
    run.cluster.network().cut(learner.address(), first.address()); // it cannot ask for its promotion
    if (hasLearnerMissedIt) {
      run.isolate(List.of(learner));
    }
    run.repeatUntil(() -> operator.add(added.getLast(), false), () -> run.voters().size() > 1);
    run.await(() -> run.cluster.leader() == null);
    run.cluster.network().heal();
    run.isolate(List.of(first));

    added.getLast().healSoon();
    run.assertWaits(added.getLast(), "no leader answers");
    run.cluster.network().heal();

    run.assertHeals();
  }

  @Test
  void aWipedMemberWaitsBehindAPartitionAndThenJoinsUnderANewId() {
    HealingStage run = new HealingStage(3);
    Node first = run.cluster.nodes().getFirst();
    long oldId = first.id();
    run.volume(first).wipe();
    run.isolate(List.of(first));
    run.assertWaits(first, "not all listed members are known to be empty");
    run.cluster.network().heal();
    run.assertHeals();
    assertThat(run.voters()).doesNotContain(oldId);
  }

  @Test
  void twoWipedMembersFoundNoSecondCluster() {
    HealingStage run = new HealingStage(3);
    List<Node> wiped = run.cluster.nodes().subList(0, 2);
    wiped.forEach(node -> run.volume(node).wipe());
    run.isolate(wiped);
    run.assertWaits(wiped.getFirst(), "not all listed members are known to be empty");
    run.cluster.network().heal();
    run.assertWaits(wiped.getFirst(), "no leader answers");
    assertThat(run.cluster.finding()).isNull();
  }

  @Test
  void afterTheLossOfAllVolumesANewClusterIsFoundedAndAnOldVolumeStaysOut() {
    HealingStage run = new HealingStage(3);
    Node node = run.follower(0);
    long oldCluster = memberOf(node).clusterId();
    SimDisk image = node.disk().copy();
    run.cluster.nodes().forEach(each -> run.volume(each).wipe());
    run.awaitHealth();
    assertThat(run.cluster.nodes().stream().map(each -> memberOf(each).clusterId()).distinct())
        .hasSize(1)
        .doesNotContain(oldCluster);
    assertThat(run.readCanary(node)).doesNotContain(Canary.VALUE);
    run.volume(node).restoreImage(image);
    run.assertWaits(node, "another cluster answers");
    assertThat(node.phase()).isEqualTo(Node.Phase.STARTING);
  }

  @Test
  void anEmptyMemberThatSeesTwoClustersJoinsNeither() {
    HealingStage run = new HealingStage(5);
    Node foreign = run.follower(0);
    Node wiped = run.follower(1);
    Cluster other = new HealingStage(2, 3, HealingStage.OPTIONS).cluster;
    run.volume(foreign).restoreImage(other.nodes().get(run.cluster.nodes().indexOf(foreign)).disk());
    run.assertWaits(foreign, "another cluster answers");
    run.volume(wiped).wipe();
    run.assertWaits(wiped, "another cluster answers");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSecondProcessWithTheSameNameWaits(boolean reachesOriginal) {
    HealingStage run = new HealingStage(3);
    Node original = run.follower(0);
    Node duplicate = run.cluster.duplicate(original);
    if (!reachesOriginal) {
      run.cluster.network().cut(duplicate.address(), original.address());
    }
    duplicate.start();
    run.assertWaits(duplicate, "another process answers");
    run.assertHeals();
  }

  /// With only the first entry of the leader's log, a founder could take itself for the only voter.
  @Test
  void aLateFounderWritesAllFoundingEntriesItself() {
    Stage stage = new Stage(1, Scenarios.quiet(3, false, 1_000, 100, HealingStage.OPTIONS));
    Cluster cluster = stage.cluster;
    Node late = cluster.nodes().getLast();
    List<Node> early = cluster.nodes().subList(0, 2);
    List<HealingStep> steps = new ArrayList<>();
    cluster.onHealingStep((node, event) -> steps.add(event.step()));
    cluster.heal(cluster.nodes());
    assertThat(stage.within(20 * SECOND, () -> steps.contains(HealingStep.FOUNDED))).isTrue();
    cluster.network().partition(List.of(late.address()), early.stream().map(Node::address).toList());
    assertThat(stage.within(20 * SECOND, () -> early.stream().allMatch(Node::isReady))).isTrue();

    steps.clear();
    cluster.network().heal();
    assertThat(stage.within(20 * SECOND, late::isReady)).isTrue();
    assertThat(steps).contains(HealingStep.FOUNDED).doesNotContain(HealingStep.JOINED);
  }

  /// A founder has such a database, and so has a disk snapshot from the first moments of a cluster.
  @Test
  void aMemberWhoseDatabaseHasNoMembersYetChecksItsLeader() {
    Stage stage = new Stage(1, Scenarios.quiet(3, false, 1_000, 100, HealingStage.OPTIONS));
    Cluster cluster = stage.cluster;
    Node node = cluster.nodes().getFirst();
    List<String> reasons = new ArrayList<>();
    cluster.onHealingStep((reporter, event) -> reasons.add(reporter.name() + ": " + event.why()));
    cluster.heal(cluster.nodes());
    stage.scheduler.runUntil(() -> cluster.nodes().stream().allMatch(each -> each.member() != null), 20 * SECOND);
    cluster.nodes().forEach(other -> cluster.network().cut(node.address(), other.address()));

    stage.pass(10 * SECOND);

    assertThat(reasons).anyMatch(why -> why.matches("m1: .* may not lead this member: its peer URL gives no answer"));
  }

  /// One founder reaches too few members to finish the comparison that follows an ordinary founding (ADR 11).
  @Test
  void aFounderDoesNotHaltBecauseAnotherMemberDiffers() {
    Stage stage = new Stage(1, Scenarios.quiet(5, false, 1_000, 100, HealingStage.OPTIONS.withDetection(true, 0, 0)));
    Cluster cluster = stage.cluster;
    cluster.heal(cluster.nodes());
    assertThat(stage.within(20 * SECOND, () -> cluster.leader() != null)).isTrue();
    List<Node> followers = cluster.nodes().stream().filter(node -> !Stage.leads(node)).toList();
    Node founder = followers.getFirst();
    followers.subList(2, 4).forEach(other -> cluster.network().cut(founder.address(), other.address()));
    Node differing = followers.get(1);
    cluster.network().cut(founder.address(), differing.address());
    stage.ask(differing, Request.Put.of(Canary.KEY, Bytes.utf8(Canary.VALUE)));
    stage.pass(SECOND);
    assertThat(new Volume(cluster, differing).changeCanaryAndChecksums()).isTrue();
    cluster.network().rejoin(differing.address());
    stage.pass(10 * SECOND);
    assertThat(founder.phase()).isEqualTo(Node.Phase.UP);
  }

  @Test
  void aMemberThatAnOperatorHasRemovedStaysOutUntilItIsWiped() {
    HealingStage run = new HealingStage(3);
    run.stage.pass(6 * SECOND); // before, members do not count as connected
    Node leader = run.leader();
    Node removed = run.follower(0);
    MemberRemoveRequest request = MemberRemoveRequest.newBuilder().setID(removed.id()).build();
    Reply<Encoded> ignored = Reply.of(answer -> {}, why -> {});
    run.stage.scheduler.spawn(
        leader.host(), "removal", () -> memberOf(leader).cluster().memberRemove(request, Caller.LOCAL, ignored));
    run.stage.pass(10 * SECOND);
    assertThat(memberOf(leader).membership().members()).hasSize(2);
    assertThat(run.stepsOf(removed)).isEmpty();
    run.volume(removed).wipe();
    run.awaitHealth();
  }
}

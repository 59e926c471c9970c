package dev.kvorum.healing.succession;

import static dev.kvorum.healing.succession.TestStates.CLUSTER;
import static dev.kvorum.healing.succession.TestStates.PLAN;
import static dev.kvorum.healing.succession.TestStates.RECOVER;
import static dev.kvorum.healing.succession.TestStates.RESTORE;
import static dev.kvorum.healing.succession.TestStates.SWITCHOVER;
import static dev.kvorum.healing.succession.TestStates.empty;
import static dev.kvorum.healing.succession.TestStates.joined;
import static dev.kvorum.healing.succession.TestStates.log;
import static dev.kvorum.healing.succession.TestStates.pledged;
import static dev.kvorum.healing.succession.TestStates.recovery;
import static dev.kvorum.healing.succession.TestStates.rules;
import static dev.kvorum.healing.succession.TestStates.running;
import static dev.kvorum.healing.succession.TestStates.settings;
import static dev.kvorum.healing.succession.TestStates.urls;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.Machine;
import dev.kvorum.api.healingpb.MemberSettings;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.MemberState.Phase;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.healing.join.Roles;
import dev.kvorum.member.bootstrap.BackupAccess;
import dev.kvorum.member.bootstrap.RestoreSource;
import dev.kvorum.testing.Combinations;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PlanRulesTest {
  private static final ClusterCommand FOUNDER_LOST = RECOVER.toBuilder().setIsFounderLost(true).build();
  private static final MemberSettings FLAGLESS = settings().setAllowsCommands(false).build();

  /// In the order of [Planner].
  private static Plan plan(PlanRules rules) {
    rules.requireCurrentRights();
    assertThat(rules.unfinished()).isNull();
    rules.requireFitCluster();
    return rules.plan(BackupEvidence.NONE, 6, 10, 0);
  }

  private static void assertRefused(String why, ClusterCommand command, MemberState.Builder... states) {
    assertThatThrownBy(() -> plan(rules(command, states))).isInstanceOf(EtcdException.class).hasMessageContaining(why);
  }

  private static List<String> voters(Plan plan) {
    return plan.getResult().getMachinesList().stream().filter(Machine::getIsVoter).map(Machine::getName).toList();
  }

  private static MemberState.Builder led(long n, int voters, int count) {
    return running(n, voters, count).setHasLeader(true);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void aRecoveryNeedsALostMajorityAndARestoreNeedsAPresentOne(int count) {
    for (int voters = 1; voters <= count; voters++) {
      for (List<Boolean> answers : Combinations.of(List.of(true, false), count)) {
        assertPlanned(voters, count, IntStream.rangeClosed(1, count).filter(n -> answers.get(n - 1)).boxed().toList());
      }
    }
  }

  private static void assertPlanned(int voters, int count, List<Integer> reached) {
    if (reached.isEmpty()) {
      return;
    }
    MemberState.Builder[] states =
        reached.stream().map(n -> running(n, voters, count).setLog(log(1, "1".repeat(n))))
            .toArray(MemberState.Builder[]::new);
    long survivors = reached.stream().filter(n -> n <= voters).count();
    boolean hasMajority = survivors > voters / 2;
    assertRefused(hasMajority ? "can elect a leader" : "reaches no majority", hasMajority ? RECOVER : RESTORE, states);
    Plan plan = plan(rules(hasMajority ? RESTORE : RECOVER, states));
    Lineage result = plan.getResult();
    assertThat(plan.getFounderUrlsList()).isEqualTo(urls(hasMajority ? reached.getFirst() : reached.getLast()));
    assertThat(result.getAncestorIdsList()).containsExactly(CLUSTER).doesNotContain(result.getClusterId());
    assertThat(result.getRevision()).isEqualTo(reached.getLast() + RestoreSource.REVISION_BUMP);
    assertThat(Lineages.participants(result)).hasSameSizeAs(reached).anyMatch(Machine::getIsVoter);
    for (int n = 1; n <= count; n++) {
      boolean isReplica = survivors == 0 ? n <= voters : n > voters;
      assertThat(Roles.isReplica(result, urls(n), n > voters)).as("m%d of %s", n, reached).isEqualTo(isReplica);
    }
  }

  @Test
  void aSwitchoverChangesOnlyTheRolesAndASecondOneLeadsBack() {
    Plan there = plan(rules(SWITCHOVER, led(1, 1, 3), led(2, 1, 3), led(3, 1, 3)));
    assertThat(voters(there)).containsExactly("m2", "m3");
    assertThat(Lineages.clusterIds(there.getResult())).containsExactly(CLUSTER);
    Lineage done = there.getResult().toBuilder().setIsReported(true).build();
    Plan back = plan(rules(SWITCHOVER, led(1, 1, 3), led(2, 1, 3).setLineage(done), led(3, 1, 3)));
    assertThat(voters(back)).containsExactly("m1");
    assertThat(back.getResult().getMachinesList()).noneMatch(Machine::getOverridesFlag);
    assertThat(Lineages.isLater(back.getResult(), done)).isTrue();
  }

  @Test
  void amongEqualLogsAFutureVoterFounds() {
    assertThat(plan(rules(RECOVER, running(4, 3, 4), running(1, 3, 4))).getFounderUrlsList()).isEqualTo(urls(1));
    Plan named = plan(rules(RECOVER.toBuilder().addVoters("m4").build(), running(1, 3, 4), running(4, 3, 4)));
    assertThat(named.getFounderUrlsList()).isEqualTo(urls(4));
    assertThat(voters(named)).containsExactly("m4");
  }

  @ParameterizedTest
  @CsvSource({"2, 1, false", "4, 1, false", "5, 1, true", "3, 2, true"})
  void theBackupIsTheSourceOnlyIfTheLogLacksItsEnd(long index, long term, boolean isSource) {
    BackupAccess.Point end = new BackupAccess.Point("h", CLUSTER, index, term, 3, "", 0);
    BackupEvidence evidence = new BackupEvidence(end, new BackupAccess.Listing(List.of(), 50), List.of(), 0, 0);
    Plan plan = rules(RECOVER, running(1, 3, 3).setLog(log(2, "1111"))).plan(evidence, PLAN, 9, 0);
    assertThat(plan.hasBackupEnd()).isEqualTo(isSource);
    assertThat(plan.getHistory()).isEqualTo(isSource ? "h" : "");
    assertThat(plan.getResult().getRevision()).isEqualTo(50 + RestoreSource.REVISION_BUMP);
  }

  @Test
  void eachRefusalNamesItsCause() {
    MemberState.Builder own = running(1, 5, 5);
    assertRefused("m2 has later data", RECOVER, own, running(2, 5, 5).setAuthVersion(1));
    assertRefused("m2 has later data", RECOVER, own, joined(2, 2));
    assertRefused("m2 is starting or stopping", RECOVER, own, empty(2).setPhase(Phase.OPENING));
    assertRefused("m2 runs with --force-new-cluster", RECOVER, own, running(2, 5, 5).setHasForceFlag(true));
    assertRefused("m2 has another --initial-cluster-token", RECOVER, own, running(2, 5, 5).setTokenHash(2));
    assertRefused("m2 lacks --cluster-commands", RECOVER, own, running(2, 5, 5).setSettings(FLAGLESS));
    assertRefused("m2 has a leader", RECOVER, own, led(2, 5, 5));
    assertRefused("m2 has no room", RECOVER, own, running(2, 5, 5).setFreeBytes(99));
    assertRefused("--voters names \"m2\"", RECOVER.toBuilder().addVoters("m2").build(), own);
    assertRefused("has sound data", RECOVER, running(1, 5, 5).setIsDamaged(true), empty(2));
    assertRefused("m9 is not listed", RECOVER, running(9, 5, 5));
    assertRefused("m2 is a read replica", RESTORE, led(2, 1, 2), led(1, 1, 2));
    assertRefused("no member has --backup-url", RESTORE, led(1, 1, 1).setHasBackup(false));
    assertRefused("m1 has no --backup-url; ask m2", RESTORE, led(1, 2, 2).setHasBackup(false), led(2, 2, 2));
    assertRefused("needs all members", SWITCHOVER, led(1, 1, 2));
    assertRefused("needs all members", SWITCHOVER, led(1, 1, 2), led(2, 1, 2).setIsDamaged(true));
    assertRefused("no read replica", SWITCHOVER, led(1, 1, 1));
    assertRefused("--max-learners=5", SWITCHOVER, led(1, 1, 2).setLearnersMax(1), led(2, 1, 2));
    assertRefused("m1 has no room", SWITCHOVER, led(1, 1, 2).setFreeBytes(99), led(2, 1, 2));
    ClusterSurvey withEtcd = new ClusterSurvey(new StateQueries.Replies(List.of(own.build()), List.of(urls(2))));
    assertThatThrownBy(() -> plan(new PlanRules(RECOVER, withEtcd))).hasMessageContaining("runs etcd or an older");
  }

  @Test
  void theSameCommandFollowsAnUnfinishedPlanAndAnotherIsRefused() {
    assertThat(rules(RECOVER, pledged(2), pledged(1)).unfinished()).isEqualTo(recovery());
    assertThat(rules(RECOVER, pledged(2)).unfinished()).isEqualTo(recovery());
    assertThat(rules(RECOVER, joined(1, 1), pledged(2)).unfinished())
        .isEqualTo(Plan.newBuilder().setResult(recovery().getResult()).build());
    assertRefused("Wait for it", FOUNDER_LOST, pledged(2), pledged(1));
    assertRefused("--founder-lost", RESTORE, pledged(2));
    assertRefused("is ending", RECOVER, pledged(2), running(1, 5, 5));
  }

  @Test
  void aRepeatedCommandNamesTheTimeOfThePlanAndAMissingFounder() {
    assertThat(PlanText.ofRepetition(recovery(), rules(RECOVER, pledged(2)).survey()))
        .contains("the plan of 1970-01-01T00:00:00Z", "Start m1");
    assertThat(PlanText.ofRepetition(recovery(), rules(RECOVER, pledged(1)).survey())).doesNotContain("Start m1");
  }

  @Test
  void aRefusalForRoomNamesTheSpaceThatIsNeededAndThatIsFree() {
    MemberState.Builder full = running(1, 3, 3).setFreeBytes(0).setDiskFreeBytes(60_000_000).setWalBytes(128_000_000);
    assertRefused("needs 128 MB for the database and a new WAL, and has 60 MB free", RECOVER, full);
  }

  @Test
  void aHigherBumpReplacesTheUsualOne() {
    ClusterCommand command = RECOVER.toBuilder().setBumpRevision(5_000_000_000L).build();
    assertThat(plan(rules(command, running(1, 3, 3))).getResult().getRevision()).isEqualTo(5_000_000_001L);
  }

  @Test
  void aFencedMemberWithoutTheFlagIsInNobodysWay() {
    MemberState.Builder fenced = running(3, 5, 5).setPhase(Phase.WAITING).setSettings(FLAGLESS);
    Plan plan = plan(rules(RECOVER, joined(2, 2).setHasLeader(false), fenced));
    assertThat(Lineages.participants(plan.getResult())).extracting(Machine::getName).containsExactly("m2");
  }

  @Test
  void aPlanRepeatsTheDifferencesOfAbsentMembersAndNamesThoseWhoseSettingsAreUnknown() {
    MemberState.Builder survivor = running(1, 3, 3).setSettings(settings());
    survivor.addKnownMembersBuilder().setMember(survivor.getMembers(1)).setSettings(FLAGLESS);
    PlanRules rules = rules(RECOVER, survivor);
    assertThat(new PlanText(plan(rules), rules.survey(), BackupEvidence.NONE).summary().getWarningsList())
        .anyMatch(warning -> warning.startsWith("Member m2: --self-heal or --cluster-commands is missing"))
        .anyMatch(warning -> warning.startsWith("The settings of these members are unknown: m3."));
  }

  @Test
  void aPlanWarnsOfASingleVoter() {
    PlanRules rules = rules(RECOVER, running(1, 3, 3));
    assertThat(new PlanText(plan(rules), rules.survey(), BackupEvidence.NONE).summary().getWarningsList())
        .anyMatch(warning -> warning.contains("only one voter"));
  }

  @Test
  void aSuccessorDescendsFromThePlanOfALostFounderAndFromALostSuccessor() {
    Lineage first = recovery().getResult();
    MemberState.Builder told = running(2, 5, 5).setPhase(Phase.WAITING).setLineage(first);
    assertRefused("--founder-lost", RECOVER.toBuilder().setIgnoresBackup(true).build(), told);
    for (PlanRules rules :
        List.of(
            rules(FOUNDER_LOST, pledged(2)), rules(FOUNDER_LOST, told),
            rules(RECOVER, joined(2, 2).setHasLeader(false)))) {
      Lineage second = plan(rules).getResult();
      assertThat(second.getAncestorIdsList()).containsExactly(first.getClusterId(), CLUSTER);
      assertThat(second.getRevision()).isEqualTo(first.getRevision() + RestoreSource.REVISION_BUMP);
    }
  }
}

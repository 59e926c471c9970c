package dev.kvorum.healing.succession;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.clusterpb.ClusterCommand.Kind;
import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.ListedMember;
import dev.kvorum.api.healingpb.Machine;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.env.GoQuote;
import dev.kvorum.healing.join.Roles;
import dev.kvorum.healing.join.Statuses;
import dev.kvorum.member.bootstrap.BackupAccess;
import dev.kvorum.member.bootstrap.RestoreSource;
import dev.kvorum.state.membership.MemberIds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Makes the plan for a command, or refuses it. Pure functions, which throw a refusal as an [EtcdException].
record PlanRules(ClusterCommand command, ClusterSurvey survey) {
  /// Of ancestors, and of machines that are gone.
  private static final int REMEMBERED_MAX = 64;

  static EtcdException refusal(String why) {
    return EtcdException.of(GrpcCode.FAILED_PRECONDITION, why);
  }

  /// A later call or another member may succeed.
  static EtcdException notNow(String why) {
    return EtcdException.of(GrpcCode.UNAVAILABLE, why);
  }

  private boolean is(ClusterCommand.Kind kind) {
    return command.getKind() == kind;
  }

  /// The caller was checked against this member's users and roles, so no other member may know later ones.
  void requireCurrentRights() {
    MemberState own = survey.own();
    List<Long> clusterIds = Lineages.clusterIds(survey.lineage());
    for (MemberState other : survey.reached()) {
      int age = clusterIds.indexOf(other.getClusterId()) - clusterIds.indexOf(own.getClusterId());
      boolean isLater = age == 0 ? other.getAuthVersion() > own.getAuthVersion() : age < 0;
      if (other.getLog().getLastIndex() > 0 && isLater) {
        throw notNow(other.getName() + " has later data than " + own.getName() + "; ask that member");
      }
    }
  }

  /// The plan with which the same command has begun and which has not ended, or null.
  @Nullable Plan unfinished() {
    for (Plan plan : heldPlans()) {
      MemberState founder = survey.at(plan.getFounderUrlsList());
      String what = "a " + Lineages.nameOf(plan.getResult().getCommand()) + " by " + Lineages.founderName(plan);
      boolean isHeld = founder != null && Lineages.idOf(founder.getPlan()) == Lineages.idOf(plan);
      if (founder != null && !isHeld && (isOpening(founder) || PledgeRules.isWithdrawn(plan, founder))) {
        throw notNow(what + " is ending; try again");
      } else if (!isHeld && command.getIsFounderLost()) {
        continue;
      } else if ((isHeld || founder == null) && plan.getResult().getCommand().equals(command)) {
        return plan;
      }
      String advice = isHeld ? "Wait for it" : lostFounderAdvice(Lineages.founderName(plan));
      throw refusal(what + " has not ended. " + advice);
    }
    Lineage last = survey.lineage();
    boolean goesOn = hasCurrentData() && (!is(Kind.RECOVER) || mayElect());
    return goesOn && last.getCommand().equals(command) && !last.getIsReported()
        ? Plan.newBuilder().setResult(last).build()
        : null;
  }

  private static boolean isOpening(MemberState member) {
    return member.getPhase() == MemberState.Phase.OPENING;
  }

  /// A member that is joining has the ID of the cluster before it has any of its data.
  private boolean hasCurrentData() {
    return survey.current().stream().anyMatch(state -> state.getLog().getLastIndex() > 0);
  }

  static String lostFounderAdvice(String founder) {
    return "Start " + founder + " on its data to let the work go on. If the cluster has a leader and is to keep its"
        + " present data, start it on an empty directory instead. If it is lost for good, run `etcdctl cluster recover"
        + " --founder-lost`, or `restore --founder-lost` if the cluster has a leader";
  }

  /// Without those that a member has carried out.
  List<Plan> heldPlans() {
    List<Long> founded = Lineages.clusterIds(survey.lineage());
    return survey.reached().stream()
        .map(MemberState::getPlan)
        .filter(plan -> Lineages.idOf(plan) != 0 && !founded.contains(plan.getResult().getClusterId()))
        .toList();
  }

  private boolean mayElect() {
    return survey.reached().stream().anyMatch(MemberState::getHasLeader)
        || survey.isMajority(state -> state.getPhase() == MemberState.Phase.RUNNING && !state.getIsDamaged());
  }

  /// The checks that need no backup.
  void requireFitCluster() {
    for (List<String> urls : survey.replies().unfit()) {
      if (isListed(urls)) {
        throw refusal(
            "the member at " + String.join(",", urls) + " runs etcd or an older Kvorum, lacks --cluster-commands, or"
                + " has just started. All members that run must take part");
      }
    }
    MemberState own = survey.own();
    if (survey.isRemoved(own)) {
      throw notNow(own.getName() + " has been removed from the cluster; ask another member");
    }
    survey.related().stream().filter(this::mustTakePart).forEach(this::requireFlags);
    survey.reached().forEach(this::requireFit);
    if (is(Kind.RECOVER)) {
      requireLostQuorum();
    } else if (own.getPhase() != MemberState.Phase.RUNNING || !survey.isMajority(any -> true)) {
      throw notNow(
          own.getName() + " does not serve, or reaches no majority of the voters"
              + (own.getHasLeader() ? "; try again" : ". If these are lost, run `etcdctl cluster recover` first"));
    } else if (is(Kind.RESTORE) && !machineOf(own, survey.machines()).getIsVoter()) {
      throw notNow(own.getName() + " is a read replica; ask a voter");
    }
    MemberState reader = survey.reached().stream().filter(MemberState::getHasBackup).findFirst().orElse(null);
    if (readsBackup() && !own.getHasBackup() && reader != null) {
      String override = needsBackup() ? "" : ", or add --ignore-backup";
      throw notNow(own.getName() + " has no --backup-url; ask " + reader.getName() + override);
    } else if (needsBackup() && reader == null) {
      throw refusal("no member has --backup-url" + (is(Kind.RESTORE) ? ". Restore a file with --snapshot" : ""));
    }
  }

  boolean readsBackup() {
    return !is(Kind.SWITCHOVER) && !command.getIgnoresBackup();
  }

  /// Whether the operator has named the backup as the source.
  boolean needsBackup() {
    return is(Kind.RESTORE) ? command.getSnapshotBytes() == 0 : !command.getHistory().isEmpty();
  }

  private boolean isListed(List<String> peerUrls) {
    return survey.members().stream().anyMatch(member -> !Collections.disjoint(member.getPeerUrlsList(), peerUrls));
  }

  /// A member that is fenced already is in nobody's way.
  private boolean mustTakePart(MemberState member) {
    return member.getClusterId() == 0
        ? isListed(member.getPeerUrlsList())
        : member.getClusterId() == survey.lineage().getClusterId() && !survey.isRemoved(member);
  }

  private void requireFlags(MemberState member) {
    if (!ClusterSurvey.allowsCommands(member)) {
      throw refusal(member.getName() + " lacks --cluster-commands. All members that run must take part");
    } else if (member.getTokenHash() != survey.own().getTokenHash()) {
      throw refusal(member.getName() + " has another --initial-cluster-token, so it could not join again");
    }
  }

  private void requireFit(MemberState member) {
    if (isOpening(member)) {
      throw notNow(member.getName() + " is starting or stopping; try again");
    } else if (member.getHasForceFlag()) {
      throw refusal(member.getName() + " runs with --force-new-cluster; restart it without that flag");
    } else if (is(Kind.RECOVER) && member.getHasLeader()) {
      throw refusal(
          member.getName() + " has a leader, so the cluster needs no recovery. If members have only just failed, try"
              + " again in a few seconds");
    }
  }

  private void requireLostQuorum() {
    if (mayElect()) {
      throw refusal("a majority of the voters runs, and can elect a leader. `etcdctl doctor` may show why it does not");
    } else if (!hasCurrentData() && !command.getIsFounderLost()) {
      List<String> silent =
          Lineages.participants(survey.lineage()).stream()
              .filter(machine -> survey.at(machine.getPeerUrlsList()) == null)
              .map(Machine::getName)
              .toList();
      throw refusal(
          "an earlier command has founded a successor, and no member with its data answers. Start "
              + (silent.isEmpty() ? "its founder" : String.join(", ", silent)) + " with that data. If it is lost for"
              + " good, run `etcdctl cluster recover --founder-lost`");
    }
  }

  private static Machine machineOf(MemberState member, List<Machine> machines) {
    Machine machine = Roles.machineAt(Lineage.newBuilder().addAllMachines(machines).build(), member.getPeerUrlsList());
    if (machine == null) {
      throw notNow(member.getName() + " is not listed at its peer URLs; wait for it to join, or correct them");
    }
    return machine;
  }

  /// @param planId random and positive, as is `founderId`
  Plan plan(BackupEvidence evidence, long planId, long founderId, long nowMillis) {
    TimelineRules timelines = new TimelineRules(command, survey, evidence);
    timelines.requireNoContradiction();
    BackupAccess.Point backup = evidence.point();
    Lineage last = survey.lineage();
    Plan.Builder plan = Plan.newBuilder();
    plan.setResult(last).getResultBuilder()
        .clearMachines()
        .addAllMachines(withNextRoles(survey.machines()))
        .setTokenHash(survey.own().getTokenHash())
        .setVersion(last.getVersion() + 1)
        .setPlanId(planId)
        .setPlannedAtMillis(nowMillis)
        .setFoundedAtMillis(Lineages.foundedAtMillis(last))
        .setCommand(command)
        .clearIsReported();
    if (is(Kind.SWITCHOVER)) {
      requireSwitchable(plan.getResult());
      return plan.build();
    }
    List<Lineage> replaced = Stream.concat(heldPlans().stream().map(Plan::getResult), Stream.of(last)).toList();
    Stream<Long> knownIds = replaced.stream().flatMap(each -> Lineages.clusterIds(each).stream());
    List<Long> ancestorIds =
        Stream.concat(timelines.replacedClusterIds().stream(), knownIds).distinct().limit(REMEMBERED_MAX).toList();
    MemberState founder = is(Kind.RECOVER) ? chooseSource(plan, backup, ancestorIds) : survey.own();
    if (is(Kind.RESTORE)) {
      plan.setHistory(backup == null ? "" : backup.history())
          .setDatabaseBytes(backup == null ? command.getSnapshotBytes() : backup.bytes());
    }
    plan.addAllFounderUrls(machineOf(founder, survey.machines()).getPeerUrlsList())
        .setFounderRunId(founder.getRunId())
        .setFounderClusterId(founder.getClusterId())
        .setFounderId(founderId)
        .setBackupIndex(backup == null ? 0 : backup.index());
    long foundedAtMillis = replaced.stream().map(Lineages::foundedAtMillis).reduce(nowMillis - 1, Math::max) + 1;
    plan.getResultBuilder()
        .setClusterId(MemberIds.ofCluster(List.of(founderId)))
        .clearAncestorIds()
        .addAllAncestorIds(ancestorIds)
        .setFoundedAtMillis(foundedAtMillis)
        .setRevision(bump(command, highestRevision(evidence, replaced)));
    Capacity.requireRoom(plan.getDatabaseBytes(), survey.reached());
    return plan.build();
  }

  /// Each answer counts, also that of a member which takes no part.
  private long highestRevision(BackupEvidence evidence, List<Lineage> replaced) {
    List<MemberState> answers = survey.replies().states();
    Stream<Lineage> lineages = Stream.concat(replaced.stream(), answers.stream().map(MemberState::getLineage));
    return Stream.concat(lineages.map(Lineage::getRevision), answers.stream().map(MemberState::getRevision))
        .reduce(evidence.listing().highestRevision(), Math::max);
  }

  /// The first revision of a successor.
  static long bump(ClusterCommand command, long highestRevision) {
    return Math.addExact(highestRevision, Math.max(command.getBumpRevision(), RestoreSource.REVISION_BUMP));
  }

  /// Among equal logs a future voter founds, because a read replica would have to hand over again.
  private MemberState chooseSource(Plan.Builder plan, BackupAccess.@Nullable Point backup, List<Long> clusterIds) {
    List<MemberState> sources = new ArrayList<>(survey.reached());
    sources.sort(Comparator.comparing(state -> !machineOf(state, plan.getResult().getMachinesList()).getIsVoter()));
    MemberState end = backup == null ? MemberState.getDefaultInstance() : endOf(backup);
    sources.add(end);
    MemberState best = ClusterSurvey.bestData(sources, clusterIds);
    if (best == null) {
      throw refusal("no member that answers has sound data. Start another member, or restore a backup by hand");
    } else if (needsBackup() && (backup == null || backup.clusterId() != best.getClusterId())) {
      throw refusal(
          "the timeline " + command.getHistory() + " has no snapshot, or is not a later one of this cluster. Recover"
              + " without --history, and then run `etcdctl cluster restore --history`");
    } else if (backup != null && best.equals(end)) {
      plan.setHistory(backup.history()).setBackupEnd(end).setDatabaseBytes(survey.own().getDatabaseBytes());
      return survey.own();
    }
    plan.setDatabaseBytes(best.getDatabaseBytes());
    return best;
  }

  /// A backup holds only committed entries. If their last term is unknown, no log can show that it has them.
  private static MemberState endOf(BackupAccess.Point backup) {
    MemberState.Builder end = MemberState.newBuilder().setClusterId(backup.clusterId());
    end.getLogBuilder().setLastIndex(backup.index()).setCommitIndex(backup.index())
        .addRunsBuilder().setTerm(backup.term() == 0 ? -1 : backup.term()).setFirstIndex(backup.index());
    return end.build();
  }

  /// All roles are exchanged in a switchover, and in a recovery that no voter takes part in.
  private List<Machine> withNextRoles(List<Machine> machines) {
    for (String name : command.getVotersList()) {
      if (machines.stream().noneMatch(machine -> machine.getTakesPart() && machine.getName().equals(name))) {
        throw refusal("--voters names " + GoQuote.of(name) + ", but no member with that name answers");
      }
    }
    boolean exchanges = is(Kind.SWITCHOVER) || machines.stream().noneMatch(m -> m.getTakesPart() && m.getIsVoter());
    List<Machine> next = new ArrayList<>();
    for (Machine machine : machines) {
      boolean isVoter =
          command.getVotersCount() > 0
              ? command.getVotersList().contains(machine.getName())
              : machine.getIsVoter() != exchanges;
      MemberState state = survey.at(machine.getPeerUrlsList());
      boolean overrides =
          state != null
              ? isVoter == state.getHasReplicaFlag()
              : machine.getOverridesFlag() || isVoter != machine.getIsVoter();
      if (state != null || next.size() < REMEMBERED_MAX) {
        next.add(machine.toBuilder().setIsVoter(isVoter).setOverridesFlag(overrides).build());
      }
    }
    return next;
  }

  private void requireSwitchable(Lineage next) {
    for (ListedMember member : survey.members()) {
      MemberState state = survey.at(member.getPeerUrlsList());
      if (state == null || !state.getIsReady() || state.getIsDamaged() || !state.getHasLeader()) {
        throw refusal(
            "a switchover needs all members, but " + Statuses.member(member).describe()
                + (state == null ? " does not answer" : " is not healthy") + ". Repeat the command. If the member is"
                + " down, start it or remove it");
      }
    }
    List<MemberState> replicas =
        survey.reached().stream().filter(state -> !machineOf(state, next.getMachinesList()).getIsVoter()).toList();
    if (replicas.size() == survey.reached().size()) {
      throw refusal("the cluster has no read replica that could become a voter");
    }
    int needed = survey.reached().stream().map(MemberState::getLearnersMax).reduce(replicas.size() + 1, Math::max);
    if (survey.reached().stream().anyMatch(state -> state.getLearnersMax() != needed)) {
      throw refusal("the future read replicas need --max-learners=" + needed + " on all members");
    }
    Capacity.requireRoom(survey.own().getDatabaseBytes(), replicas);
  }
}

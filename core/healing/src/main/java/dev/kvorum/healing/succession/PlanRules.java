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
import dev.kvorum.env.ByteSize;
import dev.kvorum.env.GoQuote;
import dev.kvorum.healing.join.Roles;
import dev.kvorum.healing.join.SetAside;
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
      if (survey.members().stream().anyMatch(member -> !Collections.disjoint(member.getPeerUrlsList(), urls))) {
        throw refusal(
            "the member at " + String.join(",", urls) + " runs etcd or an older Kvorum, lacks --cluster-commands, or"
                + " has just started. All members that run must take part");
      }
    }
    survey.reached().forEach(this::requireFit);
    MemberState own = survey.own();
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
      throw notNow(own.getName() + " has no --backup-url; ask " + reader.getName());
    } else if (readsBackup() && reader == null && is(Kind.RESTORE)) {
      throw refusal("no member has --backup-url. Restore a file with --snapshot");
    }
  }

  boolean readsBackup() {
    return is(Kind.RESTORE) ? command.getSnapshotBytes() == 0 : is(Kind.RECOVER) && !command.getIgnoresBackup();
  }

  private void requireFit(MemberState member) {
    if (isOpening(member)) {
      throw notNow(member.getName() + " is starting or stopping; try again");
    } else if (member.getHasForceFlag()) {
      throw refusal(member.getName() + " runs with --force-new-cluster; restart it without that flag");
    } else if (member.getTokenHash() != survey.own().getTokenHash()) {
      throw refusal(member.getName() + " has another --initial-cluster-token, so it could not join again");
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

  /// @param backup the moment of a restore, or the end of the backup for a recovery; null if there is none
  /// @param planId random and positive, as is `founderId`
  Plan plan(BackupAccess.@Nullable Point backup, long planId, long founderId) {
    Lineage last = survey.lineage();
    Plan.Builder plan = Plan.newBuilder();
    plan.setResult(last).getResultBuilder()
        .clearMachines()
        .addAllMachines(withNextRoles(survey.machines()))
        .setTokenHash(survey.own().getTokenHash())
        .setVersion(last.getVersion() + 1)
        .setPlanId(planId)
        .setCommand(command)
        .clearIsReported();
    if (is(Kind.SWITCHOVER)) {
      requireSwitchable(plan.getResult());
      return plan.build();
    }
    MemberState founder = is(Kind.RECOVER) ? chooseSource(plan, backup) : survey.own();
    if (is(Kind.RESTORE)) {
      plan.setHistory(backup == null ? "" : backup.history())
          .setDatabaseBytes(backup == null ? command.getSnapshotBytes() : backup.bytes());
    }
    plan.addAllFounderUrls(machineOf(founder, survey.machines()).getPeerUrlsList())
        .setFounderRunId(founder.getRunId())
        .setFounderClusterId(founder.getClusterId())
        .setFounderId(founderId);
    List<Lineage> replaced = Stream.concat(heldPlans().stream().map(Plan::getResult), Stream.of(last)).toList();
    long highest = backup == null ? 0 : backup.highestRevision();
    highest = replaced.stream().map(Lineage::getRevision).reduce(highest, Math::max);
    highest = survey.reached().stream().map(MemberState::getRevision).reduce(highest, Math::max);
    plan.getResultBuilder()
        .setClusterId(MemberIds.ofCluster(List.of(founderId)))
        .clearAncestorIds()
        .addAllAncestorIds(
            replaced.stream().flatMap(each -> Lineages.clusterIds(each).stream()).distinct().limit(REMEMBERED_MAX)
                .toList())
        .setRevision(Math.addExact(highest, RestoreSource.REVISION_BUMP));
    requireRoom(plan.getDatabaseBytes(), survey.reached());
    return plan.build();
  }

  /// Among equal logs a future voter founds, because a read replica would have to hand over again.
  private MemberState chooseSource(Plan.Builder plan, BackupAccess.@Nullable Point backup) {
    List<MemberState> sources = new ArrayList<>(survey.reached());
    sources.sort(Comparator.comparing(state -> !machineOf(state, plan.getResult().getMachinesList()).getIsVoter()));
    MemberState end = backup == null ? MemberState.getDefaultInstance() : endOf(backup);
    sources.add(end);
    MemberState best = ClusterSurvey.bestData(sources, Lineages.clusterIds(survey.lineage()));
    if (best == null) {
      throw refusal("no member that answers has sound data. Start another member, or restore a backup by hand");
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
    requireRoom(survey.own().getDatabaseBytes(), replicas);
  }

  static void requireRoom(long databaseBytes, List<MemberState> members) {
    for (MemberState member : members) {
      if (member.getFreeBytes() < databaseBytes) {
        throw refusal(
            member.getName() + " has no room for " + ByteSize.text(databaseBytes) + " and a new WAL beside its present"
                + " data. Free some space, or delete directories in " + SetAside.NAME);
      }
    }
  }
}

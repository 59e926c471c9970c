package dev.kvorum.healing.succession;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.clusterpb.ClusterCommand.Kind;
import dev.kvorum.api.clusterpb.CommandResponse;
import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.Machine;
import dev.kvorum.api.healingpb.MemberSettings;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.api.healingpb.WriteCheck;
import dev.kvorum.healing.join.Roles;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Decides how far a plan has come. A pure function, which throws the failure of the plan as an [EtcdException].
///
/// @param replies of the members that take part
/// @param isOverdue whether the wait has become so long that the reasons matter, and a silent member need not join
record ProgressRules(Plan plan, StateQueries.Replies replies, boolean isOverdue) {
  private static final String INTERRUPTED =
      "the work was interrupted, or another command came first; repeat the command";

  CommandResponse.Builder decide() {
    Lineage result = plan.getResult();
    for (MemberState state : replies.states()) {
      Lineage other = state.getLineage();
      if (other.getPlanId() != 0 && other.getPlanId() != result.getPlanId() && !Lineages.isLater(result, other)) {
        throw failure("another " + Lineages.nameOf(other.getCommand()) + " has taken effect meanwhile");
      }
    }
    if (replies.resultOf(plan) != null) {
      CommandResponse.Builder joined = joining();
      return joined.getState() == CommandResponse.State.DONE ? afterWrite(joined) : joined;
    }
    if (result.getCommand().getKind() == Kind.SWITCHOVER) {
      throw failure(INTERRUPTED);
    }
    MemberState founder = replies.at(plan.getFounderUrlsList());
    if (founder == null && plan.getFounderUrlsCount() == 0) {
      return running("waiting for the members");
    } else if (founder == null) {
      String name = Lineages.founderName(plan);
      return running("waiting for the founder " + name + (isOverdue ? ". " + PlanRules.lostFounderAdvice(name) : ""));
    } else if (Lineages.idOf(founder.getPlan()) == result.getPlanId()) {
      return running(founder.getActivity().isEmpty() ? "" : founder.getName() + " is " + founder.getActivity());
    }
    throw failure(founder.getFailedPlanId() == result.getPlanId() ? founder.getFailure() : INTERRUPTED);
  }

  /// Whether the plan has been carried out, whatever became of its write.
  boolean haveAllJoined() {
    return replies.resultOf(plan) != null && joining().getState() == CommandResponse.State.DONE;
  }

  /// Only members of Kvorum 1.0 try no write.
  private CommandResponse.Builder afterWrite(CommandResponse.Builder done) {
    List<WriteCheck> checks =
        replies.states().stream()
            .map(MemberState::getWriteCheck)
            .filter(check -> check.getPlanId() == Lineages.idOf(plan))
            .toList();
    if (checks.stream().anyMatch(check -> check.getFailure().isEmpty())
        || replies.states().stream().noneMatch(MemberState::hasSettings)) {
      return done;
    } else if (checks.isEmpty() || !isOverdue) {
      return running("trying a write");
    }
    throw failure(
        "the " + Lineages.nameOf(plan.getResult().getCommand()) + " has taken effect, but the cluster refuses writes: "
            + checks.getFirst().getFailure() + ". Run `etcdctl doctor`");
  }

  private CommandResponse.Builder joining() {
    List<String> awaited = new ArrayList<>();
    List<String> silent = new ArrayList<>();
    for (Machine machine : Lineages.participants(plan.getResult())) {
      MemberState state = replies.at(machine.getPeerUrlsList());
      if (state == null && isOverdue) {
        silent.add(machine.getName());
      } else if (state == null || !hasArrived(state, machine)) {
        String why = isOverdue && state != null ? state.getActivity() : "";
        awaited.add(machine.getName() + (why.isEmpty() ? "" : " (" + why + ")"));
      }
    }
    MemberState serving =
        replies.states().stream()
            .filter(s -> s.getClusterId() == plan.getResult().getClusterId() && s.getIsReady() && s.getHasLeader())
            .findFirst()
            .orElse(null);
    String absent = silent.isEmpty() ? "" : ". These members do not answer: " + String.join(", ", silent);
    if (serving == null) {
      String advice = isOverdue ? ". If members are lost, run `etcdctl cluster recover`" : "";
      return running("waiting for a leader" + absent + advice);
    } else if (!awaited.isEmpty()) {
      String advice = silent.isEmpty() ? "" : ". Start them, or remove them, which can leave fewer voters than planned";
      return running("the cluster serves; waiting for " + String.join(", ", awaited) + absent + advice);
    }
    long voters = serving.getMembersList().stream().filter(member -> !member.getIsLearner()).count();
    String left = silent.isEmpty() ? "" : ". The cluster has " + (voters == 1 ? "only one voter" : voters + " voters");
    return CommandResponse.newBuilder()
        .setState(CommandResponse.State.DONE)
        .setProgress(
            "the " + Lineages.nameOf(plan.getResult().getCommand()) + " is complete" + absent + left + nextSteps());
  }

  private String nextSteps() {
    if (plan.getResult().getCommand().getKind() == Kind.SWITCHOVER) {
      return "";
    }
    String ready = lostNames(this::joinsByItself);
    String unready = lostNames(machine -> !joinsByItself(machine));
    return (ready.isEmpty() ? "" : ". Start the lost members, which join by themselves: " + ready)
        + (unready.isEmpty()
            ? ""
            : ". Give these lost members --self-heal, --cluster-commands and the same --initial-cluster-token before"
                + " you start them: " + unready)
        + ". Restart the clients that held locks. When all members have joined and you have checked the data, delete"
        + " the directories `set-aside`";
  }

  private boolean joinsByItself(Machine machine) {
    MemberSettings settings = machine.getSettings();
    return settings.getAllowsCommands() && settings.getTokenHash() == plan.getResult().getTokenHash();
  }

  private String lostNames(Predicate<Machine> which) {
    return plan.getResult().getMachinesList().stream()
        .filter(machine -> !machine.getTakesPart() && which.test(machine))
        .map(Machine::getName)
        .collect(Collectors.joining(", "));
  }

  private boolean hasArrived(MemberState state, Machine machine) {
    boolean isVoter = !Roles.isReplica(plan.getResult(), machine.getPeerUrlsList(), state.getHasReplicaFlag());
    return state.getIsReady()
        && state.getClusterId() == plan.getResult().getClusterId()
        && state.getMembersList().stream()
            .anyMatch(member -> member.getId() == state.getMemberId() && member.getIsLearner() != isVoter);
  }

  static CommandResponse.Builder running(String progress) {
    return CommandResponse.newBuilder().setState(CommandResponse.State.RUNNING).setProgress(progress);
  }

  private static EtcdException failure(String why) {
    return EtcdException.of(GrpcCode.ABORTED, why);
  }
}

package dev.kvorum.healing.space;

import dev.kvorum.env.Clock;
import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.state.alarm.AlarmMember;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.state.request.Request;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Clears the alarms of one type when [AlarmPolicy] allows it, with the log entry of `etcdctl alarm disarm`. Only the
/// leader does so. Owned by the apply loop.
final class AlarmClearer {
  private final MemberView local;
  private final MemberActions actions;
  private final AlarmType type;
  private final BooleanSupplier mayAct;
  private final Clock clock;
  private final AlarmPolicy policy;
  private int openProposals;

  AlarmClearer(MemberView local, MemberActions actions, AlarmType type, BooleanSupplier mayAct) {
    this.local = local;
    this.actions = actions;
    this.type = type;
    this.mayAct = mayAct;
    this.clock = local.world().clock();
    this.policy = new AlarmPolicy(local.electionNanos());
  }

  List<AlarmMember> alarms() {
    return local.state().alarms().stream().filter(alarm -> alarm.type().equals(type)).toList();
  }

  /// Whether an alarm is raised and this member may clear it.
  boolean isResponsible() {
    return !alarms().isEmpty() && local.raft().leader() && mayAct.getAsBoolean();
  }

  /// See [AlarmPolicy#resetDelay].
  void resetDelay() {
    policy.resetDelay();
  }

  /// The cause of the alarm is present or unknown.
  void unresolved() {
    observe(false);
  }

  /// @param why says that the cause of the alarm is absent
  void resolved(String why) {
    observe(isResponsible());
    if (openProposals > 0 || !policy.mayClear(clock.nanos())) {
      return;
    }
    List<AlarmMember> alarms = alarms();
    openProposals = alarms.size();
    for (AlarmMember alarm : alarms) {
      actions.propose(
          new Request.Alarm(Request.Alarm.Action.DEACTIVATE, alarm.memberId(), type),
          () -> applied(why),
          refusal -> local.loop().execute(() -> openProposals--));
    }
  }

  private void applied(String why) {
    if (--openProposals == 0) {
      policy.observe(clock.nanos(), false); // a client can raise the alarm again before the next check
      local.healingLog().report(HealingStep.ALARM_CLEARED, why, type + " no longer blocks requests");
    }
  }

  private void observe(boolean isResolved) {
    policy.observe(clock.nanos(), !alarms().isEmpty());
    policy.observeCause(clock.nanos(), isResolved);
  }
}

package dev.kvorum.member.healing.space;

import dev.kvorum.env.Clock;
import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.state.alarm.AlarmMember;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.state.request.Request;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Clears the alarms of one type when [AlarmPolicy] allows it, with the log entry of `etcdctl alarm disarm`. Only the
/// leader does so. Owned by the apply loop.
final class AlarmClearer {
  private final MemberParts parts;
  private final AlarmType type;
  private final BooleanSupplier mayAct;
  private final Clock clock;
  private final AlarmPolicy policy;
  private int openProposals;

  AlarmClearer(MemberParts parts, AlarmType type, BooleanSupplier mayAct) {
    this.parts = parts;
    this.type = type;
    this.mayAct = mayAct;
    this.clock = parts.world().clock();
    this.policy = new AlarmPolicy(parts.electionNanos());
  }

  List<AlarmMember> alarms() {
    return parts.machine().alarms().get(type);
  }

  /// Whether an alarm is raised and this member may clear it.
  boolean isResponsible() {
    return !alarms().isEmpty() && parts.raftLoop().status().leader() && mayAct.getAsBoolean();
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
      parts.proposals().proposeIn(
          parts.raftLoop().status().term(),
          new Request.Alarm(Request.Alarm.Action.DEACTIVATE, alarm.memberId(), type),
          outcome -> applied(why),
          refusal -> parts.loop().execute(() -> openProposals--));
    }
  }

  private void applied(String why) {
    if (--openProposals == 0) {
      policy.observe(clock.nanos(), false); // a client can raise the alarm again before the next check
      parts.log().report(HealingStep.ALARM_CLEARED, why, type + " no longer blocks requests");
    }
  }

  private void observe(boolean isResolved) {
    policy.observe(clock.nanos(), !alarms().isEmpty());
    policy.observeCause(clock.nanos(), isResolved);
  }
}

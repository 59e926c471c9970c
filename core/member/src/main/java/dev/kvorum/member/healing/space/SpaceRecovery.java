package dev.kvorum.member.healing.space;

import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.healing.Survey;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.state.membership.MembershipView;
import java.util.function.BooleanSupplier;

/// Defragments the database and clears alarms. It never compacts the history. Owned by the apply loop.
public final class SpaceRecovery {
  private final MemberParts parts;
  private final Survey survey;
  private final AutoDefragmenter defragmenter;
  private final QuotaCheck quota;
  private final AlarmClearer corrupt;

  public SpaceRecovery(MemberParts parts, Survey survey) {
    this.parts = parts;
    this.survey = survey;
    BooleanSupplier mayAct = () -> survey.isHealthy(parts.memberId()) && !survey.hasEtcdMember();
    this.defragmenter = new AutoDefragmenter(parts, mayAct);
    this.quota = new QuotaCheck(parts, mayAct, defragmenter::isShrinking);
    this.corrupt = new AlarmClearer(parts, AlarmType.CORRUPT, mayAct);
  }

  /// On the apply loop, whatever the options are.
  public void start() {
    defragmenter.answerPeers();
    quota.answerPeers();
    if (parts.config().healing().selfHeal()) {
      parts.loop().schedule(parts.electionNanos(), this::check);
    }
  }

  private void check() {
    parts.loop().schedule(parts.electionNanos(), this::check);
    defragmenter.check();
    quota.check();
    checkCorruptAlarm();
  }

  /// An alarm with the ID 0 means that no majority agreed. That ID is never removed, so an operator must decide.
  private void checkCorruptAlarm() {
    MembershipView membership = parts.state().membership();
    if (corrupt.isResponsible()
        && corrupt.alarms().stream().allMatch(alarm -> membership.isRemoved(alarm.memberId()))
        && membership.voters().stream().allMatch(voter -> survey.isHealthy(voter.id()))) {
      corrupt.resolved("the alarm names only removed members, and all voting members are healthy");
    } else {
      corrupt.unresolved();
    }
  }
}

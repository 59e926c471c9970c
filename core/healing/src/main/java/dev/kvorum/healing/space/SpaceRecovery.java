package dev.kvorum.healing.space;

import dev.kvorum.healing.health.ClusterHealth;
import dev.kvorum.healing.health.HealthReader;
import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.state.membership.MembershipView;
import java.util.function.BooleanSupplier;

/// With `--self-heal`, defragments the database and clears alarms. `--compact-at-quota` does that only for `NOSPACE`,
/// and only it compacts the history. Owned by the apply loop.
public final class SpaceRecovery {
  /// Leaves the leader time to compact first. A defragmentation would copy the history, and delay the compaction.
  private static final int COMPACTION_CHECKS = 3;

  private final MemberView local;
  private final HealthReader health;
  private final AutoDefragmenter defragmenter;
  private final QuotaCheck quota;
  private final AlarmClearer corrupt;

  /// From `NOSPACE` until no defragmentation is due. The alarm can end before this member has had its turn.
  private boolean isRecovering;

  private long alarmChecks;

  public SpaceRecovery(MemberView local, MemberActions actions, HealthReader health) {
    this.local = local;
    this.health = health;
    BooleanSupplier mayAct = () -> health.now().allowsMaintenance();
    this.defragmenter = new AutoDefragmenter(local, actions, health);
    this.quota = new QuotaCheck(local, actions, mayAct, defragmenter::isShrinking);
    this.corrupt = new AlarmClearer(local, actions, AlarmType.CORRUPT, mayAct);
  }

  /// On the apply loop, whatever the options are.
  public void start() {
    defragmenter.answerPeers();
    quota.start();
    if (local.config().healing().selfHeal() || local.config().compaction().compactsAtQuota()) {
      local.loop().schedule(local.electionNanos(), this::check);
    }
  }

  private void check() {
    local.loop().schedule(local.electionNanos(), this::check);
    boolean selfHeals = local.config().healing().selfHeal();
    alarmChecks = quota.isAlarmRaised() ? alarmChecks + 1 : 0;
    isRecovering = alarmChecks > 0 || (isRecovering && defragmenter.isPending());
    boolean awaitsCompaction =
        local.config().compaction().compactsAtQuota() && alarmChecks > 0 && alarmChecks <= COMPACTION_CHECKS;
    if ((selfHeals || isRecovering) && !awaitsCompaction) {
      defragmenter.check();
    }
    quota.check();
    if (selfHeals) {
      checkCorruptAlarm();
    }
  }

  /// An alarm with the ID 0 means that no majority agreed. That ID is never removed, so an operator must decide.
  private void checkCorruptAlarm() {
    ClusterHealth now = health.now();
    MembershipView membership = now.membership();
    if (corrupt.isResponsible()
        && corrupt.alarms().stream().allMatch(alarm -> membership.isRemoved(alarm.memberId()))
        && membership.voters().stream().allMatch(voter -> now.isHealthy(voter.id()))) {
      corrupt.resolved("the alarm names only removed members, and all voting members are healthy");
    } else {
      corrupt.unresolved();
    }
  }
}

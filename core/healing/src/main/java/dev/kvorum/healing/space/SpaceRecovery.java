package dev.kvorum.healing.space;

import dev.kvorum.healing.health.ClusterHealth;
import dev.kvorum.healing.health.HealthMonitor;
import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.state.membership.MembershipView;
import java.util.function.BooleanSupplier;

/// Defragments the database and clears alarms. It never compacts the history. Owned by the apply loop.
public final class SpaceRecovery {
  private final MemberView local;
  private final HealthMonitor health;
  private final AutoDefragmenter defragmenter;
  private final QuotaCheck quota;
  private final AlarmClearer corrupt;

  public SpaceRecovery(MemberView local, MemberActions actions, HealthMonitor health) {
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
    quota.answerPeers();
    if (local.config().healing().selfHeal()) {
      local.loop().schedule(local.electionNanos(), this::check);
    }
  }

  private void check() {
    local.loop().schedule(local.electionNanos(), this::check);
    defragmenter.check();
    quota.check();
    checkCorruptAlarm();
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

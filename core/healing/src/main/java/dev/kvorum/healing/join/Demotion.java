package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.JoinRequest;
import dev.kvorum.healing.health.ClusterHealth;
import dev.kvorum.healing.health.HealthReader;
import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.bootstrap.MemberDirectory;
import dev.kvorum.state.membership.MembershipChange;
import dev.kvorum.state.membership.MembershipView;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Carries out the [DemotionRules] in a running member. Its next start makes it a read replica. Owned by the
/// apply loop.
public final class Demotion {
  private final MemberView local;
  private final MemberActions actions;
  private final HealthReader health;
  private final Roles roles;
  private final JoinClient leader;
  private @Nullable MembershipView lastMembership;

  public Demotion(MemberView local, MemberActions actions, HealthReader health, Roles roles) {
    this.local = local;
    this.actions = actions;
    this.health = health;
    this.roles = roles;
    this.leader = new JoinClient(local);
  }

  /// Any thread.
  public void start() {
    local.loop().schedule(local.electionNanos(), this::step);
  }

  /// Waits for one round without a change of the members, because the member before may be about to join again.
  private void step() {
    ClusterHealth now = health.now();
    boolean isSteady = now.membership().equals(lastMembership);
    lastMembership = now.membership();
    if (!roles.isDemoted() || local.isReadReplica() || !local.isReady() || !isSteady) {
      start();
    } else if (local.state().isLearner()) {
      actions.restart(); // it has started as a future voter
    } else {
      act(new DemotionRules(roles.lineage(), now, local.raft().lead()).decide());
    }
  }

  private void act(DemotionRules.Decision decision) {
    switch (decision) {
      case DemotionRules.Decision.Wait() -> start();
      case DemotionRules.Decision.Transfer(long targetId) -> actions.moveLeader(targetId, this::start, why -> start());
      case DemotionRules.Decision.Leave() -> {
        long freeBytes = new SetAside(local.world(), local.config()).freeBytes();
        JoinRequest check =
            JoinService.request(roles.config(true), JoinRequest.Kind.CHECK, local.memberId(), freeBytes);
        leader.ask(check.toBuilder().setIsDemoted(true).build(), actions::restart, this::step);
      }
      case DemotionRules.Decision.RemoveSelf() -> local.storage().diskLoop().execute(this::removeSelf);
    }
  }

  /// On the disk loop. The marker makes the member restart when it learns of its removal.
  private void removeSelf() {
    try {
      new MemberDirectory(local.world().disk(), local.config()).leavingId().write(local.memberId());
      MembershipChange removal = MembershipChange.remove(0, local.memberId());
      local.loop().execute(() -> actions.changeMembers(removal, () -> {}, why -> start()));
    } catch (IOException e) {
      local.loop().execute(() -> leader.waitBecause(Obstacles.diskFailure(e), this::step));
    }
  }
}

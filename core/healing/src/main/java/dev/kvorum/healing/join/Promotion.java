package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.JoinRequest;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.healing.health.ClusterHealth;
import dev.kvorum.healing.health.HealthReader;
import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.bootstrap.Startup;
import dev.kvorum.state.membership.ClusterMember;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Follows a member from its start until it is a ready voter. A read replica asks to become one only
/// when its [Roles] change. Owned by the apply loop.
public final class Promotion {
  private static final Logger LOG = LoggerFactory.getLogger(Promotion.class);
  /// In election timeouts: how long a member whose log has no members yet waits for a leader.
  private static final int FIRST_LEADER_WAIT = 10;

  private final MemberView local;
  private final MemberActions actions;
  private final HealthReader health;
  private final Roles roles;
  private final JoinClient leader;
  private long leaderSeenNanos;

  public Promotion(MemberView local, MemberActions actions, HealthReader health, Roles roles) {
    this.local = local;
    this.actions = actions;
    this.health = health;
    this.roles = roles;
    this.leader = new JoinClient(local);
    this.leaderSeenNanos = local.world().clock().nanos();
  }

  public void start() {
    local.loop().schedule(2 * local.config().raft().tickNanos(), this::step);
  }

  private void step() {
    if (local.raft().lead() != 0) {
      leaderSeenNanos = local.world().clock().nanos();
    }
    if (local.isReady()) {
      if (roles.isReplica()) {
        watchRole();
      } else if (local.state().isLearner() && !local.isDamaged()) {
        leader.ask(JoinRequest.Kind.PROMOTE, 0, () -> {}, this::step);
      }
    } else if (hasLostPlace(health.now())) {
      actions.restart(); // that leader did not exist during the start
    } else if (hasWaitedForFirstLeader()) {
      actions.restart(); // it may have been removed, and know no member that could say so
    } else {
      start();
    }
  }

  private boolean hasWaitedForFirstLeader() {
    return local.state().membership().members().isEmpty()
        && local.world().clock().nanos() - leaderSeenNanos >= FIRST_LEADER_WAIT * local.electionNanos();
  }

  /// A replica that an older leader has promoted votes, because the others count on it.
  private void watchRole() {
    if (local.state().isLearner()) {
      local.loop().schedule(local.electionNanos(), this::step);
    } else if (!roles.isDemoted()) {
      LOG.warn(
          "this read replica has been promoted, and votes. It will not start with --read-replica again: drop the flag,"
              + " or, if the other voters have a quorum, remove the member and empty its data directory");
    }
  }

  private boolean hasLostPlace(ClusterHealth now) {
    boolean isUnknown = local.startCheck().isUnconfirmed() && isUnknownToLeader(now, local.raft().term());
    return (isUnknown || isPlaceTaken(now))
        && local.raft().lead() == 0
        && now.etcdMembers().isEmpty()
        && local.startCheck() != Startup.Check.FORCED;
  }

  /// Whether a leader of a later term does not list this member. Its copy can be newer than those that the others have
  /// continued, and have an ID that they never added.
  static boolean isUnknownToLeader(ClusterHealth now, long term) {
    return now.statuses().values().stream()
        .filter(other -> other.getIsLeader() && other.getIsReady() && other.getClusterId() == now.clusterId())
        .filter(leader -> leader.getTerm() > term)
        .anyMatch(leader -> leader.getMembersList().stream().noneMatch(member -> member.getId() == now.selfId()));
  }

  /// Whether a leader expects another member at this member's peer URL: one of another cluster, or another ID. Or
  /// this member has removed that leader, and so drops its messages.
  private boolean isPlaceTaken(ClusterHealth now) {
    for (MemberStatus other : now.statuses().values()) {
      ClusterMember listed = Statuses.memberAt(Statuses.members(other), local.config().advertised().peer());
      if (other.getIsLeader()
          && listed != null
          && (other.getClusterId() != local.clusterId()
              || listed.id() != local.memberId()
              || now.membership().isRemoved(other.getMemberId()))) {
        return true;
      }
    }
    return false;
  }
}

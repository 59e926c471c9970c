package dev.kvorum.healing.health;

import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.peer.PeerState;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MembershipView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Reads the [ClusterHealth] from what the member's monitor of peers has published. Any thread, but callbacks run on
/// the apply loop.
///
/// @param isToBeReplica whether the last `etcdctl cluster` command has made that member a read replica
public record HealthReader(MemberView local, Predicate<ClusterMember> isToBeReplica) {
  public ClusterHealth now() {
    MembershipView membership = local.state().membership();
    Map<Long, MemberStatus> statuses = new HashMap<>();
    Map<Long, LearnerKind> kinds = new HashMap<>();
    Set<Long> etcdMembers = new HashSet<>();
    for (PeerState peer : local.peers().peers()) {
      MemberStatus status = peer.status();
      ClusterMember member = membership.member(peer.id());
      if (member == null) {
        continue;
      }
      if (peer.countsAsEtcd()) {
        etcdMembers.add(peer.id());
        kinds.put(peer.id(), LearnerKind.PLAIN);
      } else if (status != null) {
        kinds.put(peer.id(), LearnerKind.of(status, isToBeReplica.test(member)));
        if (peer.hasAnswered()) {
          statuses.put(peer.id(), status);
        }
      }
    }
    return new ClusterHealth(
        local.clusterId(), local.memberId(), local.isReady() && !local.needsReplacement(), membership, statuses,
        etcdMembers, kinds);
  }

  /// Runs `then` when every other member has answered or failed to.
  public void refresh(Consumer<ClusterHealth> then) {
    local.refreshPeers(local.state().membership().others(local.memberId()), () -> then.accept(now()));
  }

  /// A learner that does not answer counts as what it was when it last answered. Any other ID counts as plain.
  public void askForKind(long id, Consumer<LearnerKind> then) {
    ClusterMember member = local.state().membership().member(id);
    if (member == null || !member.isLearner()) {
      then.accept(LearnerKind.PLAIN);
    } else {
      local.refreshPeers(List.of(member), () -> then.accept(now().kindOf(member)));
    }
  }

  /// Reports the members that keep self-healing off, now and once in each election timeout. On the apply loop.
  public void reportEtcdMembers() {
    for (ClusterMember member : local.state().membership().members()) {
      PeerState peer = local.peers().of(member.id());
      if (peer.countsAsEtcd()) {
        String why =
            peer.program() == PeerState.Program.BEHIND_PROXY
                ? " is behind a proxy that does not forward /kvorum/"
                : " runs etcd, or a Kvorum without self-healing";
        local.healingLog().reportState(
            HealingStep.DISABLED, member.describe() + why, "self-healing begins when all members support it");
      }
    }
    local.loop().schedule(local.electionNanos(), this::reportEtcdMembers);
  }
}

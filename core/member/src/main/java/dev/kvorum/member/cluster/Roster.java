package dev.kvorum.member.cluster;

import dev.kvorum.member.apply.AppliedState;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MembershipView;
import java.util.List;
import java.util.TreeMap;

/// Whom this member has to reach, and whether it still belongs to them. Owned by the apply loop.
public final class Roster {
  private final AppliedState state;
  private final List<ClusterMember> joined;
  private final PeerLinks links;
  private final Runnable removed;
  private boolean retired;

  /// @param joined the members of the cluster that this one founds or joins, as it was told; empty at a later start
  /// @param removed runs once, when this member hears that it is out of the cluster
  public Roster(AppliedState state, List<ClusterMember> joined, PeerLinks links, Runnable removed) {
    this.state = state;
    this.joined = joined;
    this.links = links;
    this.removed = removed;
  }

  public void changed(MembershipView members) {
    state.publish(members);
    links.members(reachable());
    retireIfRemoved();
  }

  /// A new member learns the members one by one from the log; until it has read of all that it was told of at the
  /// start, those count too.
  public MembershipView reachable() {
    MembershipView known = state.membership();
    if (joined.stream().allMatch(member -> known.member(member.id()) != null || known.isRemoved(member.id()))) {
      return known;
    }
    TreeMap<Long, ClusterMember> all = new TreeMap<>(Long::compareUnsigned);
    joined.forEach(member -> all.put(member.id(), member));
    known.members().forEach(member -> all.put(member.id(), member));
    known.removedIds().forEach(all::remove);
    return new MembershipView(
        List.copyOf(all.values()), known.removedIds(), known.clusterVersion(), known.downgradeInfo());
  }

  /// A member that was removed stops; also one that was started again on what it had left.
  public void retireIfRemoved() {
    if (state.isRemoved()) {
      retire();
    }
  }

  public void retire() {
    if (!retired) {
      retired = true;
      removed.run();
    }
  }
}

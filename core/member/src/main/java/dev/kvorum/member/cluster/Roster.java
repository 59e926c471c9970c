package dev.kvorum.member.cluster;

import dev.kvorum.member.apply.AppliedState;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MembershipView;
import java.util.List;
import java.util.TreeMap;

/// Tracks the peers that this member must reach, and whether it has been removed. Owned by the apply loop.
public final class Roster {
  private final AppliedState state;
  private final List<ClusterMember> joined;
  private final PeerLinks links;
  private final Runnable removed;
  private boolean retired;

  /// @param joined the initial members of the cluster that this member founds or joins; empty at a later start
  /// @param removed runs once, when this member learns of its removal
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

  /// A new member learns of its peers one by one from the log. Until the log has shown all initial members, those count
  /// too.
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

  /// Stops a removed member, including one that was restarted on its old data.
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

package dev.kvorum.state.membership;

/// The effect of an applied membership change on the peer connections.
public sealed interface MembershipEffect {
  record Added(ClusterMember member) implements MembershipEffect {}

  record Promoted(ClusterMember member) implements MembershipEffect {}

  /// The peer URLs changed.
  record Updated(ClusterMember member) implements MembershipEffect {}

  /// If it is this member, it must stop (etcd: a second later).
  record Removed(long memberId) implements MembershipEffect {}
}

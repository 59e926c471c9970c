package dev.kvorum.member.placement;

import java.util.Map;

/// What a member shows of its place in the cluster.
///
/// @param whyLeader why this member leads, in sentences; empty on other members
/// @param transfers those that this member has begun since its start
public record PlacementStatus(String whyLeader, Map<Reason, Long> transfers) {}

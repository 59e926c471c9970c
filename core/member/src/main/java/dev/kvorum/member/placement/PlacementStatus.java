package dev.kvorum.member.placement;

import java.util.List;
import java.util.Map;

/// What a member shows of its place in the cluster.
///
/// @param links to all other members, in the order of their IDs
/// @param whyLeader why this member leads, in sentences; empty on other members
/// @param transfers those that this member has begun since its start
public record PlacementStatus(List<Link> links, String whyLeader, Map<Reason, Long> transfers) {}

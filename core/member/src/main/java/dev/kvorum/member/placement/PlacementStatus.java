package dev.kvorum.member.placement;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;

/// What a member shows of its place in the cluster.
///
/// @param whyLeader why this member leads, in sentences; empty on other members
/// @param transfers those that this member has begun since its start
public record PlacementStatus(String whyLeader, Map<Reason, Long> transfers) {
  PlacementStatus withTransfer(Reason reason) {
    Map<Reason, Long> counts = new EnumMap<>(Reason.class);
    counts.putAll(transfers);
    counts.merge(reason, 1L, Long::sum);
    return new PlacementStatus(whyLeader, Collections.unmodifiableMap(counts));
  }
}

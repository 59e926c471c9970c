/// Where the leader belongs (ADR 25). [Observer] observes, [PlacementRules] decides, and [Placement] acts.
@NullMarked
package dev.kvorum.member.placement;

import org.jspecify.annotations.NullMarked;

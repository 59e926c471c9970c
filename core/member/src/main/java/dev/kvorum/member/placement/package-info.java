/// Where the leader belongs (ADR 25). [LinkMonitor] observes, [PlacementRules] decides, and [Placement] acts.
@NullMarked
package dev.kvorum.member.placement;

import org.jspecify.annotations.NullMarked;

/// `etcdctl cluster restore`, `recover` and `switchover` (ADR 27): start at [Succession].
///
/// [CommandService] answers the operator. `Planner` gathers the evidence for a plan, and the pure functions
/// `EndpointRules`, `TimelineRules`, `PlanRules` and `ProgressRules` judge it. `Pledges` and `Founder` carry a plan
/// out. `Fence` stops a member whose cluster has been replaced.
@NullMarked
package dev.kvorum.healing.succession;

import org.jspecify.annotations.NullMarked;

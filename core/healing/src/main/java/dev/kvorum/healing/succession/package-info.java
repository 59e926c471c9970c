/// `etcdctl cluster restore`, `recover` and `switchover` (ADR 27): start at [Succession].
///
/// [CommandService] answers the operator, with the pure functions `PlanRules` and `ProgressRules`. `Pledges` and
/// `Founder` carry a plan out. The package `join` brings the members into their new places.
@NullMarked
package dev.kvorum.healing.succession;

import org.jspecify.annotations.NullMarked;

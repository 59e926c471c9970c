/// Finds damage, and repairs a member and its cluster (ADR 17): start at [Healing].
///
/// `health` asks how the members are. `log` compares their logs, and `compare` their data. `join` has the rules by
/// which members enter the cluster, `succession` serves `etcdctl cluster`, and `start` leads a starting member through
/// both. `space` recovers space. Each step that can lose data is decided by a pure function, such as `StartRules`,
/// `EntryRules`, `JoinRules`, `PlanRules` or `Mismatch.of`.
@NullMarked
package dev.kvorum.healing;

import org.jspecify.annotations.NullMarked;

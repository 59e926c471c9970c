/// Whether the members hold the same keys: what is compared when, and what follows from it.
///
/// [CorruptionChecks] asks and decides when; [InitialCheck], [PeriodicCheck] and [CompactHashCheck] judge the answers,
/// by etcd's rules, for members of either kind must come to the same. Two hashes can be compared only if both members
/// had compacted at the same revision. [RestoreCheck] finds a member that has started from other data than its cluster.
@NullMarked
package dev.kvorum.member.corruption;

import org.jspecify.annotations.NullMarked;

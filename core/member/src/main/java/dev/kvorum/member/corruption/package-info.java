/// The corruption checks, which compare the members' keys.
///
/// [CorruptionChecks] schedules them and collects the hashes. [InitialCheck], [PeriodicCheck] and [CompactHashCheck]
/// evaluate them by etcd's rules, so that mixed clusters agree. Two hashes can be compared only if both members have
/// compacted at the same revision. [RestoreCheck] finds a member that has started from other data than its cluster.
@NullMarked
package dev.kvorum.member.corruption;

import org.jspecify.annotations.NullMarked;

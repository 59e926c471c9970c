/// A request in flight, and how it waits. Start at [Caller], which has its client, its [Lifetime] and its trace.
///
/// A request that cannot go on is a [Wait] in a [WaitQueue]. A [FairGate] puts such a queue, in a [FairOrder], in front
/// of a limited capacity (ADR 24). [MemoryPlan], [MemoryBudget] and [MemoryShares] divide the memory (ADR 8).
@NullMarked
package dev.kvorum.member.request;

import org.jspecify.annotations.NullMarked;

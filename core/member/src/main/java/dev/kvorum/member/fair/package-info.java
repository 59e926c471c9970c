/// Fair admission: clients share each scarce resource by cost (ADR 24).
///
/// [FairOrder] decides which waiting request is next. A [FairGate] puts that order in front of a limited capacity. The
/// proposals have one gate, and [FairSlots] is a gate for threads. Memory is not waited for, but limited by
/// [MemoryShares]. [Fairness] holds what the services of one member share.
@NullMarked
package dev.kvorum.member.fair;

import org.jspecify.annotations.NullMarked;

package dev.kvorum.recipefaults.workload;

import dev.kvorum.recipefaults.process.Journal;
import java.time.Duration;
import java.util.Random;
import java.util.function.Supplier;

/// What the workloads of one run share.
///
/// @param ttl of all leases
public record RunContext(
    Journal journal, Operator operator, Random random, Duration ttl, boolean hasManualClock, Supplier<Phase> phase) {
  /// The phases of a run, in their order.
  public enum Phase {
    FAULTS,
    /// All faults have ended. Each worker must succeed again, and each view must reach the store's state.
    RECOVERY,
    /// The workers close their recipes, which must leave nothing behind.
    CLEANUP
  }
}

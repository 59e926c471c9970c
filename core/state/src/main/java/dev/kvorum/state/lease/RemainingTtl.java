package dev.kvorum.state.lease;

/// The time that a leader still owes to a lease.
///
/// @param nanos negative if the lease has run out
public record RemainingTtl(long id, long nanos) {}

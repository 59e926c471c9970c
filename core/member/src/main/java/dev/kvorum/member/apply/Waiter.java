package dev.kvorum.member.apply;

import dev.kvorum.api.EtcdException;
import dev.kvorum.state.ApplyOutcome;

/// Waits for the outcome of a proposal. Exactly one of [#applied] and [#refused] is called. Must not block.
public interface Waiter {
  /// Called before the entry is applied.
  default void committed(CommitTime time) {}

  /// Whether Raft has taken the proposal. Called on the raft loop.
  default boolean isProposed() {
    return true;
  }

  /// The entry was applied here; the outcome may be a refusal of its own.
  void applied(ApplyOutcome outcome);

  /// The proposal was rejected or has timed out. After a timeout, it may still be applied.
  void refused(EtcdException why);
}

package dev.kvorum.member.apply;

import dev.kvorum.api.EtcdException;
import dev.kvorum.state.ApplyOutcome;

/// The proposer of an entry, waiting. It is told once whether the entry was applied or refused, and never blocks.
public interface Waiter {
  /// Called before the entry is applied.
  default void committed(CommitTime time) {}

  /// The entry was applied here; the outcome may be a refusal of its own.
  void applied(ApplyOutcome outcome);

  /// It was not taken, or nothing was heard of it in time; in the latter case it may still be applied.
  void refused(EtcdException why);
}

package dev.kvorum.member.apply;

import dev.kvorum.state.ApplyOutcome;

/// Waits for the outcome of a proposal. Called on the apply loop; must not block.
public interface Waiter {
  /// Called before the entry is applied.
  void committed(CommitTime time);

  /// The entry was applied here; the outcome may be a refusal of its own.
  void applied(ApplyOutcome outcome);

  /// Called instead of [#applied] if the apply loop fails.
  void lost();
}

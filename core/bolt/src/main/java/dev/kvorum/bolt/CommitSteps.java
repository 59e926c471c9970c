package dev.kvorum.bolt;

/// Callbacks for the phases of a commit, so that the caller can time them. This module has no clock.
public interface CommitSteps {
  CommitSteps UNHEARD = new CommitSteps() {};

  /// Its changes are made; the work on pages begins.
  default void begun() {}

  /// Small pages have been merged.
  default void rebalanced() {}

  /// Large ones have been split, and all have their places.
  default void spilled() {}

  /// All of it is written.
  default void written() {}
}

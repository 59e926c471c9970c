package dev.kvorum.bolt;

/// Hears how far a commit has come, for who measures: a database knows no time.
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

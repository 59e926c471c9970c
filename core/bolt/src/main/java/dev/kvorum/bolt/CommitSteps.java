package dev.kvorum.bolt;

/// Callbacks for the phases of a commit, so that the caller can time them. This module has no clock.
public interface CommitSteps {
  CommitSteps UNHEARD = new CommitSteps() {};

  long PART_BYTES_MIN = 4 << 20;

  /// A large commit is synced in parts of this size. A sync of another file on the same disk, such as the WAL, can have
  /// to wait for all that is being written out.
  default long partBytes() {
    return PART_BYTES_MIN;
  }

  /// Its changes are made; the work on pages begins.
  default void begun() {}

  /// Small pages have been merged.
  default void rebalanced() {}

  /// Large ones have been split, and all have their places.
  default void spilled() {}

  /// The pages are durable; the meta page follows.
  default void synced() {}

  /// All of it is written.
  default void written() {}
}

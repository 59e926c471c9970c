package dev.kvorum.member.config;

/// How much history the leader keeps by itself (`--auto-compaction-*`).
public sealed interface AutoCompaction {
  /// Only clients compact.
  record Off() implements AutoCompaction {}

  /// @param nanos of history, positive
  record ByAge(long nanos) implements AutoCompaction {}

  /// @param revisions kept, positive
  record ByCount(long revisions) implements AutoCompaction {}
}

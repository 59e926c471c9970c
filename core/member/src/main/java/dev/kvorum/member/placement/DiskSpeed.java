package dev.kvorum.member.placement;

/// A follower's disk, compared with the leader's.
sealed interface DiskSpeed {
  /// Far faster for a long time. The figures are the times of a sync.
  record Faster(long leaderNanos, long followerNanos) implements DiskSpeed {}

  /// Also if the speed is not known.
  record Similar() implements DiskSpeed {}

  /// Far slower in each of the last samples.
  record Slower() implements DiskSpeed {}
}

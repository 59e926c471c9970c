package dev.kvorum.member.host;

/// Receives a member's lifecycle events. Called on its loops; must not block.
public interface Lifecycle {
  /// The cluster knows this member; requests are served.
  default void ready() {}

  /// The leader has changed. An ID of 0 means no leader.
  default void leaderChanged(long from, long to, long term) {}

  /// This member has had no leader for three election timeouts. It may be partitioned from a working cluster.
  default void leaderLost() {}

  /// The member's [ServingStatus] has changed. Any thread.
  default void servingChanged() {}

  /// The member has stopped permanently, because its disk failed or an invariant was violated.
  default void halted(String what, Throwable cause) {}

  /// The member has learned that the cluster removed it. It no longer serves, and must be stopped.
  default void removed() {}

  /// The member has found or done something by itself. Any thread, also during the start.
  default void healing(HealingEvent event) {}

  /// The member is damaged, and the cluster can replace it. It is to be stopped and started again.
  default void restartRequired() {}
}

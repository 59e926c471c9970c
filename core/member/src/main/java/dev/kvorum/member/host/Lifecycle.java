package dev.kvorum.member.host;

/// Hears what becomes of a member. Called on its loops: must not block.
public interface Lifecycle {
  /// The cluster knows this member; requests are served.
  default void ready() {}

  /// Another leads from now on: `to` instead of `from`, where 0 is nobody.
  default void leaderChanged(long from, long to, long term) {}

  /// This member has known no leader for three election timeouts: others may have one, and go on without it.
  default void leaderLost() {}

  /// The member has stopped by itself and will not come back: its disk failed, or a check of ours did.
  default void halted(String what, Throwable cause) {}

  /// The cluster has removed this member for good, and it has been told or has applied that itself. It serves no more
  /// and is to be stopped.
  default void removed() {}

  /// The member has found or done something by itself. Any thread, also during the start. After
  /// [HealingStep#DAMAGE_FOUND], the transport must end the streams of clients.
  default void healing(HealingEvent event) {}

  /// The member is damaged, and the cluster can replace it. It is to be stopped and started again.
  default void restartRequired() {}
}

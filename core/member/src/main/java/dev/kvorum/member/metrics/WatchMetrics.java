package dev.kvorum.member.metrics;

/// What the hub counts; all calls on the watch loop.
public interface WatchMetrics {
  WatchMetrics NONE = new WatchMetrics() {};

  default void streamOpened() {}

  default void streamClosed() {}

  default void watcherAdded() {}

  default void watcherRemoved() {}

  default void eventsSent(int count) {}

  /// @param watchers that are not current
  default void behind(int watchers) {}

  /// One batch of new changes went to the outboxes of all who watch them. Not timed for each watcher: that would cost
  /// about as much as serving him.
  ///
  /// @param events that the batch has, at least one
  default void batchSent(int events, long tookNanos) {}

  /// A stream's request was dealt with: to create, to cancel, or for progress.
  default void requestAnswered(long tookNanos) {}

  /// The idle watchers of one stream were told how far they are.
  default void progressTold(long tookNanos) {}
}

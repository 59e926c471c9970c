package dev.kvorum.member.metrics;

/// What the hub counts; all calls on the watch loop.
public interface WatchMetrics {
  WatchMetrics NONE = new WatchMetrics() {};

  default void streamOpened() {}

  default void streamClosed() {}

  default void watcherAdded() {}

  default void watcherRemoved() {}

  default void eventsSent(int count) {}

  /// @param watchers the number of unsynced watchers
  default void behind(int watchers) {}

  /// One batch of events was added to the outboxes of all its watchers. The batch is timed as a whole, because timing a
  /// watcher would cost about as much as serving it.
  ///
  /// @param events in the batch, at least one
  default void batchSent(int events, long tookNanos) {}

  /// A stream's request was dealt with: to create, to cancel, or for progress.
  default void requestAnswered(long tookNanos) {}

  /// Progress notifications were sent to the idle watchers of one stream.
  default void progressTold(long tookNanos) {}
}

package dev.kvorum.bench.large;

import dev.kvorum.bench.load.WatchStream;

/// A watcher of all keys that begins in the past, and is done once it has seen the revision it was to reach.
final class CatchUpCall extends WatchStream {
  private final long goal;
  private long seen;
  private long events;
  private String failure = "";

  /// `goal` is a revision that exists.
  CatchUpCall(long goal) {
    this.goal = goal;
  }

  boolean isDone() {
    return seen >= goal || !failure.isEmpty();
  }

  long events() {
    return events;
  }

  /// Why it will never be done otherwise; empty when all is well.
  String failure() {
    return failure;
  }

  @Override
  protected void onEvent(long revision, long version, boolean hasPrevious, long stampNanos) {
    events++;
    if (revision < seen) {
      failure = "revision " + revision + " came after " + seen;
    }
    seen = revision;
  }

  @Override
  protected void onLoss(int status, String text) {
    failure = text;
  }
}

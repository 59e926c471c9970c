package dev.kvorum.member.apply;

import java.util.concurrent.atomic.AtomicLong;

/// Counts the batches that are handed to the database, and those that it has committed. Any thread.
public final class CommitProgress {
  private final AtomicLong begun = new AtomicLong();
  private final AtomicLong ended = new AtomicLong();

  public void begin() {
    begun.incrementAndGet();
  }

  public void end() {
    ended.incrementAndGet();
  }

  public boolean isCommitting() {
    return ended.get() < begun.get();
  }

  public long commits() {
    return ended.get();
  }
}

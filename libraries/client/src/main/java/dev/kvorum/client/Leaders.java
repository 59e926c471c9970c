package dev.kvorum.client;

import org.jspecify.annotations.Nullable;

/// The successive leaders of an [Election], and the values that they proclaim. A slow reader gets the current leader
/// and misses those in between. The observation survives a compaction and a restore.
public final class Leaders implements AutoCloseable {
  private final Election election;
  private volatile Watch changes;
  private volatile boolean isClosed;
  private @Nullable KeyValue told;

  Leaders(Election election, Watch changes) {
    this.election = election;
    this.changes = changes;
  }

  /// Waits for a leader or a proclaimed value that has not been returned before.
  public KeyValue next() throws InterruptedException {
    while (true) {
      GetResult now = look();
      if (now.first().isPresent() && !now.first().get().equals(told)) {
        told = now.first().get();
        return told;
      }
      awaitChangeAfter(now.revision());
    }
  }

  private GetResult look() throws InterruptedException {
    try {
      return election.look();
    } catch (RequestException e) {
      Requests.throwIfInterrupted(e);
      throw e;
    }
  }

  private void awaitChangeAfter(long revision) throws InterruptedException {
    try {
      long changed = 0;
      while (changed <= revision) {
        changed = changes.next().revision();
      }
    } catch (CompactedException e) {
      // Only the present leader matters. The caller reads it after this, so no change is missed.
      changes = election.watchFrom(look().revision() + 1);
      if (isClosed) {
        changes.close();
      }
    }
  }

  @Override
  public void close() {
    isClosed = true;
    changes.close();
  }
}

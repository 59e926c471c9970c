package dev.kvorum.state.keys;

import dev.kvorum.env.Bytes;

/// The keys of a range in order, with the slots of their leases. It reads only the key index. Deleted keys are included
/// until their compaction, so that each step takes a bounded time.
public final class LeaseSlotCursor {
  private final IndexView.Walk walk;
  private boolean isLive;

  public LeaseSlotCursor(KvView view, KeyRange range) {
    this.walk = view.state().index().walk(range);
  }

  /// Moves to the next key. Returns false at the end.
  public boolean next() {
    boolean hasKey = walk.next();
    isLive = hasKey && walk.isLiveAt(IndexView.LATEST);
    return hasKey;
  }

  public boolean isLive() {
    return isLive;
  }

  /// A copy.
  public Bytes key() {
    return Bytes.wrap(walk.key());
  }

  /// 0 for a key that is deleted or has no lease.
  public int slot() {
    return isLive ? walk.lease() : 0;
  }

  /// Only for a live key.
  public long modRevision() {
    return walk.foundMain();
  }

  /// Only for a live key.
  public long createRevision() {
    return walk.foundCreated();
  }
}

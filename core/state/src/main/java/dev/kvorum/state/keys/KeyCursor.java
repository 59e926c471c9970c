package dev.kvorum.state.keys;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// Visits the keys of several intervals in order, including deleted keys that still have history. Only [#value] reads
/// the database. For one thread, while the view is held.
public final class KeyCursor {
  private final KvView view;
  private final long rev;
  private final Deque<KeyRange> laterRanges = new ArrayDeque<>();
  private KeyRange range = KeyRange.NONE;
  private IndexView.Walk walk;

  /// @param ranges disjoint intervals, in order
  /// @param start the keys below it are left out
  public KeyCursor(KvView view, List<KeyRange> ranges, Bytes start) {
    this.view = view;
    this.rev = view.state().forIndex(view.currentRevision());
    this.walk = view.state().index().walk(range);
    ranges.forEach(one -> laterRanges.add(one.intersect(KeyRange.from(start))));
  }

  /// @return false after the last key
  public boolean next() {
    while (!walk.next()) {
      if (laterRanges.isEmpty()) {
        return false;
      }
      enter(laterRanges.remove());
    }
    return true;
  }

  private void enter(KeyRange next) {
    range = next;
    walk = view.state().index().walk(next);
  }

  /// Skips the current key and the rest of `keys`, which contains it. Call [#next] afterwards.
  ///
  /// @return the sums of the skipped keys
  public KeySums skip(KeyRange keys) {
    Bytes end = keys.end();
    KeyRange after = end == null ? KeyRange.NONE : KeyRange.from(end);
    KeyRange last = range.startingAt(key());
    KeySums sums = view.sums(last.intersect(keys));
    while (last.intersect(after).isEmpty() && !laterRanges.isEmpty()) {
      last = laterRanges.remove();
      sums = sums.plus(view.sums(last.intersect(keys)));
    }
    enter(last.intersect(after));
    return sums;
  }

  /// A copy.
  public byte[] key() {
    return walk.key();
  }

  public KeySums sums() {
    return walk.sums(rev);
  }

  /// The revision of the key's last change up to `revision`, or 0 if that is none or may be compacted. It creates no
  /// object for a key that has not changed since.
  public long lastChange(long revision) {
    long newest = walk.newestMain();
    if (newest > Math.min(revision, view.currentRevision())) {
      List<KeyChange> earlier = changes(0, revision, 1);
      newest = earlier.isEmpty() ? 0 : earlier.getFirst().revision();
    }
    return newest < view.compactRevision() ? 0 : newest;
  }

  /// The key's changes in the revisions above `after` and up to `revision`, as [KeyChange#list] gives them.
  public List<KeyChange> changes(long after, long revision, int limit) {
    return walk.newestMain() <= after ? List.of() : KeyChange.list(view, walk.entry(), after, revision, limit);
  }

  /// Whether the key exists. The methods below may be called only after this one has returned true.
  public boolean isLive() {
    return walk.isLiveAt(rev);
  }

  public long modRevision() {
    return walk.foundMain();
  }

  public long createRevision() {
    return walk.foundCreated();
  }

  /// 0 for none.
  public int leaseSlot() {
    return walk.lease();
  }

  public long valueBytes() {
    return sums().liveBytes() - walk.keyLength();
  }

  public byte[] value() throws CorruptionException {
    return StoredKv.decode(view.state().record(walk.foundMain(), walk.foundSub())).value().array();
  }
}

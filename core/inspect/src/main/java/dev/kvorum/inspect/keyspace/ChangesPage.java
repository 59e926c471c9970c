package dev.kvorum.inspect.keyspace;

import com.google.protobuf.ByteString;
import dev.kvorum.api.inspectpb.ChangedKey;
import dev.kvorum.api.inspectpb.ChangesRequest;
import dev.kvorum.api.inspectpb.ChangesResponse;
import dev.kvorum.api.inspectpb.RevisionChanges;
import dev.kvorum.env.Bytes;
import dev.kvorum.inspect.common.Inspection;
import dev.kvorum.inspect.times.RevisionTimes;
import dev.kvorum.state.keys.KeyChange;
import dev.kvorum.state.keys.KeyCursor;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Answers one `Changes` request from the key index. So the work depends on the number of keys under the prefix, and
/// not on the changes of other prefixes. It finds the revisions of the page first, and then their keys.
final class ChangesPage {
  private static final int KEYS_PER_REVISION = 10;

  private final KvView view;
  private final List<KeyRange> ranges;
  private final int limit;
  private final long afterRevision;
  private final long newestRevision;
  private long keyBytes;

  /// @param ranges the parts of the prefix that the user may read
  ChangesPage(ChangesRequest request, KvView view, List<KeyRange> ranges) {
    this.view = view;
    this.ranges = ranges;
    this.limit = Inspection.pageSize(request.getLimit());
    this.afterRevision = request.getAfterRevision();
    this.newestRevision = request.getBeforeRevision() > 0 ? request.getBeforeRevision() - 1 : view.currentRevision();
  }

  ChangesResponse.Builder read(RevisionTimes times) {
    NavigableSet<Long> revisions = newestRevisions(limit + 1);
    ChangesResponse.Builder page = ChangesResponse.newBuilder().setCompactRevision(Math.max(0, view.compactRevision()));
    if (revisions.size() > limit) {
      page.setMore(true);
      revisions.removeFirst();
    }
    if (!revisions.isEmpty()) {
      for (RevisionChanges.Builder changes : changesFrom(revisions.getFirst()).descendingMap().values()) {
        times.timeOf(changes.getRevision()).ifPresent(changes::setTime);
        page.addRevisions(changes);
      }
    }
    return page;
  }

  /// A revision below the newest `count`, from the last change of each key alone. Without it, keys that were written in
  /// their order would each replace all revisions that were found before them.
  private long lowerBound(int count) {
    long[] newest = new long[count]; // ascending
    for (KeyCursor cursor = new KeyCursor(view, ranges, Bytes.EMPTY); cursor.next(); ) {
      long revision = cursor.lastChange(newestRevision);
      int above = revision <= newest[0] ? 0 : -1 - Arrays.binarySearch(newest, revision);
      if (above > 0) {
        System.arraycopy(newest, 1, newest, 0, above - 1);
        newest[above - 1] = revision;
      }
    }
    return Math.max(afterRevision, newest[0] - 1);
  }

  private NavigableSet<Long> newestRevisions(int count) {
    NavigableSet<Long> revisions = new TreeSet<>();
    long after = lowerBound(count);
    for (KeyCursor cursor = new KeyCursor(view, ranges, Bytes.EMPTY); cursor.next(); ) {
      for (KeyChange change : cursor.changes(after, newestRevision, count)) {
        if (revisions.add(change.revision()) && revisions.size() > count) {
          after = revisions.removeFirst();
        }
      }
    }
    return revisions;
  }

  private NavigableMap<Long, RevisionChanges.Builder> changesFrom(long oldestRevision) {
    NavigableMap<Long, RevisionChanges.Builder> found = new TreeMap<>();
    for (KeyCursor cursor = new KeyCursor(view, ranges, Bytes.EMPTY); cursor.next(); ) {
      for (KeyChange change : cursor.changes(oldestRevision - 1, newestRevision, limit)) {
        RevisionChanges.Builder changes =
            found.computeIfAbsent(change.revision(), revision -> RevisionChanges.newBuilder().setRevision(revision));
        add(changes, change, cursor);
      }
    }
    return found;
  }

  private void add(RevisionChanges.Builder changes, KeyChange change, KeyCursor cursor) {
    ChangedKey.Kind kind;
    if (change.isDeletion()) {
      kind = ChangedKey.Kind.DELETED;
      changes.setDeleted(changes.getDeleted() + 1);
    } else if (change.isCreation()) {
      kind = ChangedKey.Kind.CREATED;
      changes.setCreated(changes.getCreated() + 1);
    } else {
      kind = ChangedKey.Kind.UPDATED;
      changes.setUpdated(changes.getUpdated() + 1);
    }
    changes.setValueBytes(changes.getValueBytes() + change.valueBytes() + change.previousBytes());
    if (changes.getKeysCount() < KEYS_PER_REVISION && keyBytes < PageBudget.KEY_BYTES_MAX) {
      byte[] key = cursor.key();
      keyBytes += key.length;
      changes.addKeys(ChangedKey.newBuilder().setKey(ByteString.copyFrom(key)).setKind(kind));
    }
  }
}

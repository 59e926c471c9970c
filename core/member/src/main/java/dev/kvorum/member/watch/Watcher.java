package dev.kvorum.member.watch;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.Login;
import dev.kvorum.state.keys.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A cursor with a filter. Owned by the watch loop.
///
/// Everything it asks for below `cursor` has been put into its session's outbox. It is *current* (synced) while it is
/// in the hub's tree and gets live events, and *behind* (unsynced) while [CatchUp] feeds it from history.
final class Watcher {
  final long id;
  final WatchSession session;
  /// The user that created the watcher, and must keep read permission for its keys.
  final Login login;
  final byte[] begin;
  final byte @Nullable [] end;
  final boolean noPut;
  final boolean noDelete;
  final boolean prevKv;
  final boolean fragment;
  final boolean progressNotify;
  /// The requested start revision; 0 for the current one.
  final long startRevision;
  /// The lowest revision not yet delivered.
  long cursor;
  /// The revisions of the confirmation, the last event and the last progress notification; 0 for none. A
  /// [ResumingClient] derives its position from them.
  long createdRevision;
  long eventRevision;
  long progressRevision;

  /// The cursor at which the next response was found too large for a small pass of [CatchUp].
  long largeAtCursor = -1;

  boolean current;
  boolean cancelled;
  /// Whether a response went out since the last progress tick.
  boolean heardFrom;
  /// Events matched in the batch being handled.
  final List<WatchEvent> matched = new ArrayList<>();

  /// @param end exclusive; null for no end
  Watcher(
      long id,
      WatchSession session,
      Login login,
      byte[] begin,
      byte @Nullable [] end,
      boolean noPut,
      boolean noDelete,
      boolean prevKv,
      boolean fragment,
      boolean progressNotify,
      long startRevision,
      long cursor) {
    this.id = id;
    this.session = session;
    this.login = login;
    this.begin = begin;
    this.end = end;
    this.noPut = noPut;
    this.noDelete = noDelete;
    this.prevKv = prevKv;
    this.fragment = fragment;
    this.progressNotify = progressNotify;
    this.startRevision = startRevision;
    this.cursor = cursor;
  }

  /// Whether a progress notification for `revision` may be sent. As in etcd, not before its start revision.
  boolean isAt(long revision) {
    return current && cursor <= revision + 1 && startRevision <= revision;
  }

  KeyRange keys() {
    Bytes first = Bytes.wrap(begin);
    return end == null ? KeyRange.from(first) : KeyRange.range(first, Bytes.wrap(end));
  }

  boolean covers(byte[] key) {
    return Arrays.compareUnsigned(begin, key) <= 0 && (end == null || Arrays.compareUnsigned(key, end) < 0);
  }

  /// Whether an event in its range is one it wants: not delivered yet, not filtered out.
  boolean wants(WatchEvent event) {
    return event.revision() >= cursor && !(event.isDelete() ? noDelete : noPut);
  }
}

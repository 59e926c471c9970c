package dev.kvorum.member.watch;

import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.env.Invariant;

/// A cursor with a filter. All events below the cursor have been given to the outbox of its session. Owned by the
/// watch loop.
final class Watcher {
  /// The heap that a watcher takes without its keys, with its entries in the session and in the tree.
  private static final long BYTES = 320;

  enum State {
    /// It gets the events of each batch.
    SYNCED,
    /// [CatchUp] reads the history for it.
    BEHIND,
    /// It gets no events. If the member has ended it, its ID stays taken until the client cancels it.
    IDLE
  }

  final long id;
  final WatchSession session;
  /// The user that created the watcher, and must keep read permission for its keys.
  final String user;
  final WatchFilter filter;
  final boolean fragment;
  final boolean progressNotify;
  /// The requested start revision; 0 for the current one.
  final long startRevision;
  /// The revisions of the confirmation, the last event and the last progress notification; 0 for none. A
  /// [ResumingClient] derives its position from them.
  final long createdRevision;
  long eventRevision;
  long progressRevision;

  /// Only [Watchers] changes it.
  State state = State.IDLE;
  /// Whether events went out since the last periodic progress notification.
  boolean heardFrom;
  private long cursor;

  /// @param now the revision of the store
  Watcher(long id, WatchSession session, String user, WatchFilter filter, WatchCreateRequest request, long now) {
    this.id = id;
    this.session = session;
    this.user = user;
    this.filter = filter;
    this.fragment = request.getFragment();
    this.progressNotify = request.getProgressNotify();
    this.startRevision = request.getStartRevision();
    this.createdRevision = now;
    this.cursor = startRevision == 0 ? now + 1 : startRevision;
  }

  /// The heap that it takes.
  long bytes() {
    byte[] end = filter.end();
    return BYTES + filter.begin().length + (end == null ? 0 : end.length);
  }

  /// The lowest revision that has not been delivered. It moves only with its own events while the watcher is synced.
  long cursor() {
    return cursor;
  }

  void moveTo(long next) {
    Invariant.check(next >= cursor, "the cursor of a watcher rises");
    cursor = next;
  }

  /// The outbox has given up `removed`, and all later events of this watcher.
  void takeBack(EventSpan removed) {
    cursor = removed.first.main();
    eventRevision = removed.earlierEventRevision;
  }

  /// The outbox has got its events of the revisions `first` to `last`.
  void delivered(long first, long last) {
    Invariant.check(state != State.IDLE, "a watcher gets no events after its end");
    Invariant.check(first >= cursor && first > progressRevision, "an event is neither repeated nor overtaken");
    moveTo(last + 1);
    eventRevision = last;
    heardFrom = true;
  }

  /// Whether a progress notification for `revision` may be sent. As in etcd, not before its start revision.
  boolean isAt(long revision) {
    return state == State.SYNCED && cursor <= revision + 1 && startRevision <= revision;
  }
}

package dev.kvorum.member.watch;

import dev.kvorum.env.CorruptionException;
import dev.kvorum.state.keys.Event;
import dev.kvorum.state.keys.KvView;
import java.util.Objects;

/// Decides whether a client can resume the watchers of a stream elsewhere, so that its application misses no event and
/// gets none in addition. It lives for one task of the watch loop.
final class ResumeCheck {
  /// A revision with more changes is assumed to concern every watcher.
  private static final int CHANGES_READ_MAX = 256;

  private final ResumingClient client;
  private final KvView view;
  private final long hubRevision;

  /// @param hubRevision up to which the synced watchers have their events
  ResumeCheck(ResumingClient client, KvView view, long hubRevision) {
    this.client = client;
    this.view = view;
    this.hubRevision = hubRevision;
  }

  /// Whether a progress notification helps `watcher` to resume, and is no surprise for its application.
  boolean needsProgress(Watcher watcher) {
    if (!watcher.isAt(hubRevision)) {
      return false;
    }
    long from = client.resumeRevision(watcher);
    return watcher.progressNotify
        ? from <= hubRevision
        : client == ResumingClient.EXACT && from <= view.compactRevision();
  }

  /// An exact client always leaves. If its next revision is compacted, its watch ends on this member, too.
  boolean allows(WatchSession session) {
    if (client == ResumingClient.JETCD && !isShapedLikeJetcd(session)) {
      return false;
    }
    return client == ResumingClient.EXACT
        || session.watchers.values().stream().filter(Objects::nonNull).allMatch(this::resumesUnnoticed);
  }

  /// jetcd has the headers of any program on grpc-java. It opens a stream for each watch, and asks for neither an ID
  /// nor fragments.
  private static boolean isShapedLikeJetcd(WatchSession session) {
    Watcher only = session.watchers.get(0L);
    return session.nextId == 1 && session.watchers.size() == 1 && only != null && !only.fragment;
  }

  private boolean resumesUnnoticed(Watcher watcher) {
    long from = client.resumeRevision(watcher);
    long undelivered = watcher.current ? Math.max(watcher.cursor, hubRevision + 1) : watcher.cursor;
    if (from < view.compactRevision() || from > undelivered || from <= watcher.eventRevision) {
      return false;
    }
    boolean beginsTooEarly = watcher.startRevision == 0 && from <= watcher.createdRevision;
    return !beginsTooEarly || !hasEvent(watcher, from);
  }

  private boolean hasEvent(Watcher watcher, long revision) {
    EventSearch search = new EventSearch(watcher);
    try {
      view.forEachChange(revision, search);
    } catch (CorruptionException e) {
      return true; // the stream stays, until the report of the damage ends it
    }
    return search.isFound;
  }

  private static final class EventSearch implements KvView.ChangeVisitor {
    private final Watcher watcher;
    private int changes;
    private boolean isFound;

    EventSearch(Watcher watcher) {
      this.watcher = watcher;
    }

    @Override
    public boolean visit(Event event) {
      isFound = ++changes > CHANGES_READ_MAX || watcher.covers(event.key().array());
      return !isFound;
    }
  }
}

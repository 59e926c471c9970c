package dev.kvorum.member.watch;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.Revision;
import java.util.ArrayList;
import java.util.List;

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
    if (client == ResumingClient.EXACT) { // it may be a proxy, whose clients would get the notification out of turn
      return from <= view.compactRevision();
    }
    return watcher.progressNotify && from <= hubRevision;
  }

  /// Whether `watcher` needs a progress notification to resume, even if its application has not asked for one.
  boolean isSavedByProgress(Watcher watcher) {
    return watcher.isAt(hubRevision) && !resumesUnnoticed(watcher);
  }

  /// An exact client always leaves. If its next revision is compacted, its watch ends on this member, too.
  boolean allows(WatchSession session) {
    return client == ResumingClient.EXACT || session.active().stream().allMatch(this::resumesUnnoticed);
  }

  private boolean resumesUnnoticed(Watcher watcher) {
    long from = client.resumeRevision(watcher);
    long undelivered = Math.max(watcher.cursor(), watcher.state == Watcher.State.SYNCED ? hubRevision + 1 : 0);
    if (from < view.compactRevision() || from > undelivered || from <= watcher.eventRevision) {
      return false;
    }
    boolean beginsTooEarly = watcher.startRevision == 0 && from <= watcher.createdRevision;
    return !beginsTooEarly || !hasEvent(watcher, from);
  }

  private boolean hasEvent(Watcher watcher, long revision) {
    List<Bytes> keys = new ArrayList<>();
    try {
      view.forEachChange(
          new Revision(revision, 0), revision, change -> keys.add(change.key()) && keys.size() <= CHANGES_READ_MAX);
    } catch (CorruptionException e) {
      return true; // the stream stays, until the report of the damage ends it
    }
    return keys.size() > CHANGES_READ_MAX || keys.stream().anyMatch(watcher.filter.keys()::contains);
  }
}

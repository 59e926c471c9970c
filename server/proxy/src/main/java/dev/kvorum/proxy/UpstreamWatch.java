package dev.kvorum.proxy;

import dev.kvorum.api.etcdserverpb.ResponseHeader;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.member.metrics.EtcdMetrics;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One watch at a member, and the followers that get its events. Owned by the loop of [JoinedWatches].
final class UpstreamWatch {
  private final UpstreamWatches stream;
  private final long id;
  private final EtcdMetrics metrics;
  private final Runnable whenOver;
  private final Set<Follower> followers = new LinkedHashSet<>();
  /// They join when they have caught up.
  private final Set<Follower> candidates = new LinkedHashSet<>();
  /// See [ProgressRequests#covers].
  private final long earlierProgressRequests;
  /// The latest one; null before the watch is created.
  private @Nullable ResponseHeader header;
  /// The first revision that was not delivered; 0 until a watch without a start revision is created.
  private long nextRevision;
  /// The revision after the last event, or else the first revision of the watch.
  private long quietFromRevision;
  private int joined;
  private boolean isOver;

  UpstreamWatch(UpstreamWatches stream, long id, long startRevision, EtcdMetrics metrics, Runnable whenOver) {
    this.stream = stream;
    this.id = id;
    this.nextRevision = startRevision;
    this.metrics = metrics;
    this.whenOver = whenOver;
    // A report from before the creation cannot advance a watch that starts at the current revision.
    this.earlierProgressRequests = startRevision == 0 ? 0 : stream.progress().requests();
  }

  UpstreamWatches stream() {
    return stream;
  }

  boolean isCreated() {
    return header != null;
  }

  long nextRevision() {
    return nextRevision;
  }

  /// Has the revision up to which events were delivered.
  ResponseHeader header() {
    return header == null
        ? ResponseHeader.getDefaultInstance()
        : header.toBuilder().setRevision(Math.min(header.getRevision(), nextRevision - 1)).build();
  }

  /// Whether a follower that wants the events from `revision` on can join.
  boolean hasSentNothingFrom(long revision) {
    return revision >= quietFromRevision;
  }

  /// A copy of the followers and the candidates.
  List<Follower> dependents() {
    List<Follower> all = new ArrayList<>(followers);
    all.addAll(candidates);
    return all;
  }

  void addCandidate(Follower follower) {
    candidates.add(follower);
  }

  void add(Follower follower) {
    candidates.remove(follower);
    followers.add(follower);
    count();
    if (isCreated()) {
      follower.confirm(header());
    }
  }

  void remove(Follower follower) {
    followers.remove(follower);
    candidates.remove(follower);
    count();
    if (followers.isEmpty() && candidates.isEmpty() && !isOver) {
      isOver = true;
      whenOver.run();
      stream.cancel(id);
    }
  }

  private void count() {
    int now = Math.max(0, followers.size() - 1);
    metrics.proxyJoinedWatchers.add(now - joined);
    joined = now;
  }

  // ---- Responses from the member ----

  void created(ResponseHeader at) {
    header = at;
    nextRevision = nextRevision == 0 ? at.getRevision() + 1 : nextRevision;
    quietFromRevision = nextRevision;
    followers.forEach(follower -> follower.confirm(at));
    dependents().forEach(Follower::joinOrCatchUp);
    if (followers.stream().anyMatch(Follower::isCatchingUp)) {
      stream.progress().request();
    }
  }

  void events(WatchResponse head, EncodedEvents events) {
    metrics.proxySharedAnswers.add(joined);
    SharedResponse encoded = new SharedResponse(head, events);
    followers.forEach(follower -> follower.sendEvents(head, events, encoded));
    if (!head.getFragment()) {
      // While a watch catches up, the member's headers are ahead of its events.
      quietFromRevision = events.lastRevision() + 1;
      advance(head.getHeader(), quietFromRevision);
    }
  }

  /// A notification for this watch. A member also sends one before it sends the proxy away.
  void notified(ResponseHeader at) {
    for (Follower follower : followers) {
      if (follower.keys().getProgressNotify()) {
        follower.sendProgress(at);
      }
    }
    advance(at, at.getRevision() + 1);
  }

  /// Whether the latest report for the whole stream is valid for this watch.
  boolean isCoveredByProgress() {
    return isCreated() && stream.progress().covers(earlierProgressRequests);
  }

  /// All events before `next` have been delivered.
  void advance(ResponseHeader at, long next) {
    if (next > nextRevision) {
      header = at;
      nextRevision = next;
    }
    followers.stream().filter(Follower::isCatchingUp).toList().forEach(Follower::joinOrCatchUp);
  }

  /// The member has refused or cancelled the watch.
  void cancelled(WatchResponse response) {
    if (stream.isShared() && response.getCompactRevision() != 0) {
      dependents().forEach(Follower::suspend); // a follower may be past that revision
    } else {
      dependents().forEach(follower -> follower.cancelled(response));
    }
  }
}

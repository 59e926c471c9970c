package dev.kvorum.proxy;

import dev.kvorum.api.etcdserverpb.ResponseHeader;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/// One watch as its client sees it: keys, and the revision from which it wants events. The client does not notice when
/// the follower moves from one [UpstreamWatch] to another. Owned by the loop of [JoinedWatches].
final class Follower {
  /// An estimate of what a follower and its upstream watch take, besides the keys.
  private static final int FIXED_BYTES = 768;

  private final ClientWatches client;
  private final long id;
  private final WatchCreateRequest keys;
  /// No earlier event may be sent. It is 0 until a watch without a start revision is created.
  private long nextRevision;
  /// The place of the `created` response, until that is known.
  private WatchBacklog.@Nullable Entry confirmation;
  /// The watch that delivers the events.
  private @Nullable UpstreamWatch source;
  /// The shared watch that the follower will join.
  private @Nullable UpstreamWatch target;
  /// Until a member has answered, which need not be the one that was asked first.
  private boolean wantsProgress;
  private boolean isBetweenFragments;
  private boolean hasEnded;

  /// @param id by which the client knows it
  Follower(ClientWatches client, long id, WatchCreateRequest request) {
    this.client = client;
    this.id = id;
    this.keys = request.toBuilder().clearWatchId().clearStartRevision().build();
    this.nextRevision = request.getStartRevision();
    this.confirmation = client.backlog().reserve();
  }

  ClientWatches client() {
    return client;
  }

  long id() {
    return id;
  }

  /// What it counts in the memory of connections.
  long bytes() {
    return FIXED_BYTES + (long) keys.getSerializedSize();
  }

  /// The request without its ID and start revision.
  WatchCreateRequest keys() {
    return keys;
  }

  @Nullable UpstreamWatch source() {
    return source;
  }

  /// Whether it starts after the current revision, which only a member knows.
  boolean startsNow() {
    return nextRevision == 0;
  }

  boolean isConfirmed() {
    return confirmation == null;
  }

  /// If so, the watch cannot be resumed, because the client has a part of a revision.
  boolean isBetweenFragments() {
    return isBetweenFragments;
  }

  // ---- Moving between watches ----

  /// Joins `shared` as soon as that skips no event, and catches up on a watch of its own until then.
  void approach(UpstreamWatch shared) {
    target = shared;
    shared.addCandidate(this);
    joinOrCatchUp();
  }

  /// Called whenever the target has been created, or the follower's own watch has been created or has advanced.
  void joinOrCatchUp() {
    UpstreamWatch shared = target;
    if (shared == null || !shared.isCreated()) {
      return;
    }
    long position = position();
    if (shared.hasSentNothingFrom(position)) {
      leaveSource();
      target = null;
      follow(shared);
    } else if (source == null) {
      if (position > 0) { // otherwise the member must refuse the revision
        confirm(shared.header());
      }
      watchAlone();
    }
  }

  void watchAlone() {
    follow(client.upstream().watch(keys, nextRevision, () -> {}));
  }

  void follow(UpstreamWatch watch) {
    source = watch;
    watch.add(this);
    if (wantsProgress) {
      askForProgress();
    }
  }

  /// Whether it has a watch of its own only until it has caught up.
  boolean isCatchingUp() {
    return target != null;
  }

  private long position() {
    return source != null && source.isCreated() ? Math.max(nextRevision, source.nextRevision()) : nextRevision;
  }

  private void leaveSource() {
    nextRevision = position();
    UpstreamWatch left = source;
    source = null;
    if (left != null) {
      left.remove(this);
    }
  }

  private void leave() {
    leaveSource();
    UpstreamWatch left = target;
    target = null;
    if (left != null) {
      left.remove(this);
    }
  }

  /// Leaves its watches, and resumes later.
  void suspend() {
    if (!hasEnded) {
      leave();
      client.resumeLater(this);
    }
  }

  boolean canRewind() {
    return !hasEnded && !keys.getFragment();
  }

  /// The events from `revision` on were not sent after all.
  void rewind(long revision) {
    suspend();
    nextRevision = revision;
  }

  /// Leaves its watches for good.
  void end() {
    hasEnded = true;
    leave();
  }

  // ---- Responses ----

  /// The client gets only one `created` response.
  void confirm(ResponseHeader header) {
    if (nextRevision == 0) {
      nextRevision = header.getRevision() + 1;
    }
    answerRequest(WatchResponse.newBuilder().setHeader(header).setWatchId(id).setCreated(true).build());
  }

  private void answerRequest(WatchResponse response) {
    WatchBacklog.Entry place = confirmation;
    confirmation = null;
    if (place != null) {
      client.backlog().fill(place, response);
    }
  }

  /// @param encoded `head` with all `events`
  void sendEvents(WatchResponse head, EncodedEvents events, SharedResponse encoded) {
    isBetweenFragments = head.getFragment();
    if (events.firstRevision() >= nextRevision) {
      client.backlog().add(this, encoded);
    } else if (events.lastRevision() >= nextRevision) {
      client.backlog().add(this, new SharedResponse(head, events.from(nextRevision)));
    }
  }

  /// A follower without a source asks when it has one.
  void askForProgress() {
    wantsProgress = true;
    if (source != null) {
      source.stream().askForProgress(this);
    }
  }

  void answerProgress(ResponseHeader header) {
    wantsProgress = false;
    sendProgress(header);
  }

  /// A client resumes after the revision of a notification, so it gets none from before its position.
  void sendProgress(ResponseHeader header) {
    if (header.getRevision() + 1 >= position()) {
      client.backlog().add(this, new SharedResponse(WatchResponse.newBuilder().setHeader(header).build()));
    }
  }

  /// The member has refused or cancelled the watch.
  void cancelled(WatchResponse response) {
    if (hasEnded) {
      return;
    }
    client.remove(this);
    String reason = response.getCancelReason();
    if (!isConfirmed() && response.getCreated()) {
      answerRequest(response);
    } else if (response.getCreated() || (!reason.isEmpty() && client.hidesCancelReason())) {
      // The client creates the watch again, with a new token. Go shows the reason only of a refused request.
      client.fail(Status.UNAVAILABLE.withDescription(reason));
    } else {
      confirm(response.getHeader());
      client.send(response.toBuilder().setWatchId(id).build());
    }
  }
}

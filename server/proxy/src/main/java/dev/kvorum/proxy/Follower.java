package dev.kvorum.proxy;

import dev.kvorum.api.etcdserverpb.WatchResponse;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/// One watch as its client sees it. Owned by the loop of [JoinedWatches].
final class Follower {
  private final ClientWatches stream;
  private final long id;
  private @Nullable SharedWatch watch;
  private boolean created;

  /// @param id by which the client knows it
  Follower(ClientWatches stream, long id) {
    this.stream = stream;
    this.id = id;
  }

  ClientWatches stream() {
    return stream;
  }

  /// Null until it has joined one.
  @Nullable SharedWatch watch() {
    return watch;
  }

  void follows(SharedWatch joined) {
    watch = joined;
  }

  void leave() {
    SharedWatch left = watch;
    watch = null;
    if (left != null) {
      left.remove(this);
    }
  }

  /// Forwards a response. The client gets only one `created` response, even if its watch moves to another upstream
  /// watch.
  void tell(WatchResponse response) {
    boolean isNews = !response.getCreated() || !created || response.getCanceled();
    created |= response.getCreated();
    boolean isWithdrawn = !response.getCreated() && !response.getCancelReason().isEmpty();
    if (isWithdrawn && stream.hidesCancelReason()) {
      // Go drops the reason of this response. It shows that of the refusal, when it has created the watch again.
      watch = null;
      stream.fail(Status.UNAVAILABLE.withDescription(response.getCancelReason()));
    } else if (isNews) {
      boolean refused = response.getCreated() && response.getCanceled();
      stream.send(refused ? response : response.toBuilder().setWatchId(id).build());
    }
    if (response.getCanceled()) {
      watch = null;
      stream.ended(id);
    }
  }
}

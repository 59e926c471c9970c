package dev.kvorum.proxy;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.WatchCancelReason;
import dev.kvorum.api.etcdserverpb.ResponseHeader;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.member.watch.ResumingClient;
import dev.kvorum.node.call.SendAway;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.util.concurrent.EventExecutor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A client's stream of watches. Owned by the loop of [JoinedWatches].
final class ClientWatches extends ServerCall.Listener<byte[]> {
  private final JoinedWatches watches;
  private final EventExecutor home;
  private final ServerCall<byte[], byte[]> client;
  private final Metadata headers;
  private final RequestQueue requests;
  private final Map<Long, Follower> followers = new HashMap<>();
  private long nextId;
  /// Whether the next request waits until the client has read the pending responses.
  private boolean requestsWait;
  private boolean over;

  ClientWatches(
      JoinedWatches watches, EventExecutor home, ServerCall<byte[], byte[]> client, Metadata headers) {
    this.watches = watches;
    this.home = home;
    this.client = client;
    this.headers = headers;
    this.requests = new RequestQueue(() -> client.request(1), home, this::asked);
    home.execute(requests::read);
  }

  Metadata headers() {
    return headers;
  }

  boolean hidesCancelReason() {
    ResumingClient known = SendAway.recognize(RequestMetadata.asHeaders(headers));
    return known != null && known.hidesCancelReason();
  }

  /// Any thread.
  boolean isReady() {
    return client.isReady();
  }

  void send(WatchResponse response) {
    if (!over) {
      client.sendMessage(response.toByteArray());
    }
  }

  @Override
  public void onMessage(byte[] message) {
    requests.add(message);
  }

  private void asked(byte[] message) {
    if (over) {
      return;
    }
    try {
      WatchRequest request = WatchRequest.parseFrom(message);
      switch (request.getRequestUnionCase()) {
        case CREATE_REQUEST -> create(request.getCreateRequest());
        case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
        case PROGRESS_REQUEST -> progress();
        case REQUESTUNION_NOT_SET -> {}
      }
      readOn();
    } catch (InvalidProtocolBufferException e) {
      fail(Status.INTERNAL.withDescription("grpc: error unmarshalling request: " + e.getMessage()));
    }
  }

  /// Responses are buffered in memory, so a client that does not read them can send no more requests.
  private void readOn() {
    requestsWait = !client.isReady();
    if (!requestsWait) {
      requests.read();
    }
  }

  private void create(WatchCreateRequest request) {
    long id = request.getWatchId();
    if (id != 0 && followers.containsKey(id)) {
      send(
          WatchResponse.newBuilder()
              .setWatchId(-1)
              .setCreated(true)
              .setCanceled(true)
              .setCancelReason(WatchCancelReason.DUPLICATE_ID.text())
              .build());
      return;
    }
    long given = id == 0 ? freeId() : id;
    Follower follower = new Follower(this, given);
    followers.put(given, follower);
    watches.join(follower, request);
  }

  private long freeId() {
    while (followers.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  private void cancel(long id) {
    Follower follower = followers.remove(id);
    SharedWatch watch = follower == null ? null : follower.watch();
    if (follower != null && watch != null) {
      ResponseHeader header = watch.header();
      follower.leave();
      send(
          WatchResponse.newBuilder()
              .setHeader(header == null ? ResponseHeader.getDefaultInstance() : header)
              .setWatchId(id)
              .setCanceled(true)
              .build());
    }
  }

  /// The member has cancelled the watch.
  void ended(long id) {
    followers.remove(id);
  }

  /// Each watch gets its own notification, because the watches use different upstream streams with different revisions.
  private void progress() {
    for (Follower follower : followers.values()) {
      SharedWatch watch = follower.watch();
      if (watch != null) {
        watch.askForProgress(follower);
      }
    }
  }

  void fail(Status why) {
    if (!over) {
      leave();
      client.close(why, new Metadata());
    }
  }

  private void leave() {
    over = true;
    List.copyOf(followers.values()).forEach(Follower::leave);
    followers.clear();
  }

  @Override
  public void onReady() {
    home.execute(
        () -> {
          if (requestsWait && !over) {
            readOn();
          }
          for (Follower follower : List.copyOf(followers.values())) {
            SharedWatch watch = follower.watch();
            if (watch != null) {
              watch.ready();
            }
          }
        });
  }

  @Override
  public void onCancel() {
    home.execute(this::leave);
  }
}

package dev.kvorum.proxy;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.WatchCancelReason;
import dev.kvorum.api.etcdserverpb.ResponseHeader;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.member.request.ClientId;
import dev.kvorum.member.request.Protection;
import dev.kvorum.member.watch.ResumingClient;
import dev.kvorum.node.call.SendAway;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.util.concurrent.EventExecutor;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A client's stream of watches. Owned by the loop of [JoinedWatches].
final class ClientWatches extends ServerCall.Listener<byte[]> {
  /// Keeps the proxy from calling in a tight loop while members refuse it.
  private static final long RESUME_MILLIS = 100;

  /// Clients resume their watches after this code. A refused create request would end its watch for good.
  private static final Status NO_MEMORY =
      Status.UNAVAILABLE.withDescription("the proxy has no memory for more watches");

  private final JoinedWatches watches;
  private final EventExecutor home;
  private final ServerCallAdapter client;
  private final ClientId clientId;
  private final Metadata headers;
  private final ClientMetadata metadata;
  private final RequestQueue requests;
  private final WatchBacklog backlog;
  private final Map<Long, Follower> followers = new HashMap<>();
  /// The followers without a source of events.
  private final Set<Follower> suspended = new LinkedHashSet<>();
  /// Null while all watches are shared.
  private @Nullable UpstreamWatches upstream;
  private long nextId;
  /// Whether the next request waits until the client has read the pending responses.
  private boolean requestsWait;
  private boolean wantsFragments;
  private boolean isResumeDue;
  private boolean over;

  ClientWatches(JoinedWatches watches, ServerCallAdapter client, Metadata headers) {
    this.watches = watches;
    this.home = watches.home();
    this.client = client;
    this.clientId = client.clientId();
    this.headers = headers;
    this.metadata = ClientMetadata.of(headers);
    this.backlog = new WatchBacklog(client, watches.memory().budget(), watches.slowWatchers());
    this.requests = new RequestQueue(() -> client.request(1), home, this::asked);
    home.execute(requests::read);
  }

  Metadata headers() {
    return headers;
  }

  ClientMetadata metadata() {
    return metadata;
  }

  WatchBacklog backlog() {
    return backlog;
  }

  boolean wantsFragments() {
    return wantsFragments;
  }

  /// The stream for the watches that this client does not share.
  UpstreamWatches upstream() {
    if (upstream == null) {
      upstream = new UpstreamWatches(watches, headers, this, () -> upstream = null);
    }
    return upstream;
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
      backlog.fill(backlog.reserve(), response);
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
    Follower follower = new Follower(this, given, request);
    if (!watches.memory().budget().tryOpenStream(clientId, follower.bytes())) {
      watches.memory().budget().count(Protection.REFUSAL);
      fail(NO_MEMORY);
      return;
    }
    followers.put(given, follower);
    wantsFragments |= request.getFragment();
    watches.route(follower);
  }

  private long freeId() {
    while (followers.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  private void cancel(long id) {
    Follower follower = followers.get(id);
    if (follower != null) {
      UpstreamWatch watch = follower.source();
      ResponseHeader header = watch == null ? ResponseHeader.getDefaultInstance() : watch.header();
      follower.cancelled(WatchResponse.newBuilder().setHeader(header).setCanceled(true).build());
    }
  }

  void remove(Follower follower) {
    followers.remove(follower.id());
    watches.memory().budget().closeStream(clientId, follower.bytes());
    suspended.remove(follower);
    follower.end();
  }

  /// Each watch gets its own notification, because the watches use different upstream streams with different revisions.
  private void progress() {
    followers.values().forEach(Follower::askForProgress);
  }

  /// Routes `follower` again, once the client is ready for events.
  void resumeLater(Follower follower) {
    suspended.add(follower);
    if (client.isReady()) {
      scheduleResume();
    }
  }

  private void scheduleResume() {
    if (!isResumeDue && !suspended.isEmpty()) {
      isResumeDue = true;
      home.schedule(this::resume, RESUME_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void resume() {
    isResumeDue = false;
    List<Follower> due = List.copyOf(suspended);
    suspended.clear();
    due.forEach(watches::route);
  }

  void fail(Status why) {
    if (!over) {
      leave();
      client.close(why);
    }
  }

  private void leave() {
    over = true;
    List.copyOf(followers.values()).forEach(this::remove);
    backlog.close();
  }

  @Override
  public void onReady() {
    home.execute(this::ready);
  }

  private void ready() {
    if (!over) {
      scheduleResume();
      backlog.flush();
      if (upstream != null) {
        upstream.resume();
      }
      if (requestsWait) {
        readOn();
      }
    }
  }

  @Override
  public void onCancel() {
    home.execute(this::leave);
  }
}

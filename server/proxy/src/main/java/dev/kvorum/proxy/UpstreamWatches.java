package dev.kvorum.proxy;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.api.etcdserverpb.ResponseHeader;
import dev.kvorum.api.etcdserverpb.WatchCancelRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchProgressRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.member.request.Protection;
import dev.kvorum.node.call.SendAway;
import dev.kvorum.proxy.ResponseReader.Delivery;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One watch stream to a member. It ends with its last watch. Owned by the loop of [JoinedWatches].
///
/// A *shared* stream has watches of many clients, and is always read. Any other stream belongs to one client, and is
/// read at that client's pace.
final class UpstreamWatches implements ResponseReader.Listener {
  private static final long OF_THE_STREAM = -1;

  /// After 30 s, a member may close the whole connection of a stream that is not read. So the proxy ends the stream
  /// earlier, and resumes its watches when the client reads again.
  private static final long UNREAD_SECONDS_MAX = 10;

  private static final Metadata.Key<String> RESUMES =
      Metadata.Key.of(SendAway.RESUMES_HEADER, Metadata.ASCII_STRING_MARSHALLER);

  private final JoinedWatches context;
  private final @Nullable ClientWatches client;
  private final boolean requiresLeader;
  private final Runnable whenOver;
  private final Runnable retry;
  private final UpstreamCall call;
  private final ProgressRequests progress;
  private final Map<Long, UpstreamWatch> watches = new LinkedHashMap<>();
  /// The IDs of the create requests without a response. A refusal has no ID.
  private final Queue<Long> unconfirmed = new ArrayDeque<>();
  /// With the number of progress requests that were sent before the follower asked.
  private final Map<Follower, Long> awaitingProgress = new LinkedHashMap<>();
  private @Nullable Future<?> unreadTimer;
  private long nextId = 1;
  private int chargedBytes;
  private boolean hasAnswered;
  private boolean isOver;

  /// @param ofClient the headers of the client that opens the stream
  /// @param client null for a shared stream
  UpstreamWatches(JoinedWatches context, Metadata ofClient, @Nullable ClientWatches client, Runnable whenOver) {
    this.context = context;
    this.client = client;
    this.whenOver = whenOver;
    ClientMetadata metadata = ClientMetadata.of(ofClient);
    this.requiresLeader = metadata.requiresLeader();
    Metadata headers = new Metadata();
    headers.merge(ofClient);
    if (metadata.token() == null && (client == null || !client.wantsFragments())) {
      headers.put(RESUMES, "true"); // a token may have expired, and a fragment cannot be taken back
    }
    UpstreamCall.Head head = new UpstreamCall.Head(JoinedWatches.METHOD, headers, null, !requiresLeader);
    this.call = context.members().call(head, context.home(), this);
    this.retry = () -> context.home().execute(this::resume);
    WatchRequest.Builder ask = WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance());
    this.progress = new ProgressRequests(() -> send(ask), context.home());
  }

  boolean isShared() {
    return client == null;
  }

  ProgressRequests progress() {
    return progress;
  }

  /// @param whenCancelled runs when the watch has lost its last follower
  UpstreamWatch watch(WatchCreateRequest keys, long startRevision, Runnable whenCancelled) {
    long id = nextId++;
    UpstreamWatch watch = new UpstreamWatch(this, id, startRevision, context.metrics(), whenCancelled);
    watches.put(id, watch);
    unconfirmed.add(id);
    send(WatchRequest.newBuilder().setCreateRequest(keys.toBuilder().setWatchId(id).setStartRevision(startRevision)));
    return watch;
  }

  void cancel(long id) {
    watches.remove(id);
    if (watches.isEmpty()) {
      end();
    } else {
      send(WatchRequest.newBuilder().setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id)));
    }
  }

  /// Requests a progress notification for `follower`.
  void askForProgress(Follower follower) {
    awaitingProgress.putIfAbsent(follower, progress.requests());
    progress.request();
  }

  private void send(WatchRequest.Builder request) {
    if (!isOver) {
      call.send(context.rewriting().request(request.build().toByteArray()));
    }
  }

  private void end() {
    if (!isOver) {
      isOver = true;
      call.cancel(Status.CANCELLED);
      progress.stop();
      stopUnreadTimer();
      refund();
      context.memory().stopWaiting(retry);
      whenOver.run();
    }
  }

  // ---- The pace ----

  @Override
  public boolean isReady() {
    if (client == null || client.isReady()) {
      return true;
    }
    startUnreadTimer();
    return false;
  }

  /// The client or the memory may have room again.
  void resume() {
    call.resume();
  }

  private void startUnreadTimer() {
    if (unreadTimer == null) {
      unreadTimer = context.home().schedule(this::stayedUnread, UNREAD_SECONDS_MAX, TimeUnit.SECONDS);
    }
  }

  private void stopUnreadTimer() {
    if (unreadTimer != null) {
      unreadTimer.cancel(false);
      unreadTimer = null;
    }
  }

  private void stayedUnread() {
    List<Follower> followers = dependents();
    if (followers.stream().noneMatch(Follower::isBetweenFragments)) {
      followers.forEach(Follower::suspend);
    }
  }

  private List<Follower> dependents() {
    return watches.values().stream().flatMap(watch -> watch.dependents().stream()).toList();
  }

  // ---- Responses from the member ----

  @Override
  public Delivery onMessageStart(int size) {
    hasAnswered = true;
    Status refusal = context.memory().refusal(size, true);
    if (refusal == null && isShared() && !context.memory().fitsBudget(size)) {
      // A shared stream cannot wait. Its followers resume on their own streams, which take turns.
      context.memory().budget().count(Protection.WATCH_WAIT);
      refusal = ResponseMemory.noMemoryFor(size);
    }
    if (refusal != null) {
      call.cancel(refusal);
      return Delivery.LATER;
    }
    if (!isShared() && !context.memory().hasRoom(size, retry, Protection.WATCH_WAIT)) {
      startUnreadTimer();
      return Delivery.LATER;
    }
    stopUnreadTimer();
    chargedBytes = size;
    context.memory().budget().force(size);
    // A shared stream never holds unread data. Another stream may hold its window, which grows only without pressure.
    if (isShared()) {
      call.widenWindowTo(UpstreamConnection.WINDOW_BYTES_MAX);
    } else if (size > ResponseMemory.SMALL_BYTES / 2 && !context.memory().budget().isUnderPressure()) {
      call.widenWindowTo(context.memory().budget().plan().streamWindowBytes());
    }
    return Delivery.WHOLE;
  }

  private void refund() {
    context.memory().budget().give(chargedBytes);
    chargedBytes = 0;
  }

  @Override
  public void onMessage(byte[] message) {
    refund();
    try {
      byte[] response = context.rewriting().answer(message);
      EncodedEvents events = EncodedEvents.of(response);
      handle(WatchResponse.parser().parseFrom(response, 0, events.start()), events);
    } catch (InvalidProtocolBufferException | WireFormatException | StatusRuntimeException e) {
      call.cancel(Status.INTERNAL.withDescription("the member's response is malformed: " + e.getMessage()));
    }
    context.slowWatchers().relievePressure();
  }

  /// @param response without its events
  private void handle(WatchResponse response, EncodedEvents events) {
    if (!response.getCreated() && response.getWatchId() == OF_THE_STREAM) {
      progress.reported(() -> reported(response.getHeader()));
      return;
    }
    UpstreamWatch watch = response.getCreated() ? watches.get(unconfirmed.poll()) : watches.get(response.getWatchId());
    if (watch == null) {
      return; // it was cancelled
    }
    if (response.getCanceled()) {
      watch.cancelled(response);
    } else if (response.getCreated()) {
      watch.created(response.getHeader());
    } else if (events.size() > 0) {
      watch.events(response, events);
    } else {
      watch.notified(response.getHeader());
    }
  }

  private void reported(ResponseHeader header) {
    awaitingProgress.entrySet().removeIf(waiting -> answerProgress(waiting.getKey(), waiting.getValue(), header));
    boolean isWantedAgain = !awaitingProgress.isEmpty();
    for (UpstreamWatch watch : List.copyOf(watches.values())) {
      if (watch.isCoveredByProgress()) {
        watch.advance(header, header.getRevision() + 1);
      } else {
        isWantedAgain |= watch.isCreated();
      }
    }
    if (isWantedAgain) {
      progress.request();
    }
  }

  /// @return false if the follower must wait for a later report
  private boolean answerProgress(Follower follower, long earlierRequests, ResponseHeader header) {
    UpstreamWatch source = follower.source();
    if (source == null || !source.stream().equals(this)) {
      return true;
    }
    if (earlierRequests == progress.requests() || !source.isCoveredByProgress()) {
      return false;
    }
    follower.answerProgress(header);
    return true;
  }

  @Override
  public void onClose(Status status) {
    if (isOver) {
      return;
    }
    end();
    WatchLoss loss = new WatchLoss(status, isShared(), requiresLeader, hasAnswered);
    for (Follower follower : dependents()) {
      if (loss.resumes(follower.isConfirmed()) && !follower.isBetweenFragments()) {
        follower.suspend();
      } else {
        follower.client().fail(loss.forClient());
      }
    }
  }
}

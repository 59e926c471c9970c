package dev.kvorum.proxy;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.etcdserverpb.ResponseHeader;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchProgressRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.member.host.Outage;
import dev.kvorum.node.call.SendAway;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One upstream watch and the client watches that share it.
///
/// Owned by the loop of [JoinedWatches].
final class SharedWatch extends ClientCall.Listener<byte[]> {
  private static final long OF_THE_STREAM = -1;
  private static final long RESUME_MILLIS = 100;
  private static final Metadata.Key<String> RESUMES =
      Metadata.Key.of(SendAway.RESUMES_HEADER, Metadata.ASCII_STRING_MARSHALLER);

  private final JoinedWatches watches;
  private final WatchCreateRequest keys;
  private final Rewriting rewriting;
  private final Runnable whenOver;
  private final List<Follower> followers = new ArrayList<>();
  private final Set<Follower> awaitingProgress = new LinkedHashSet<>();
  /// Has the revision up to which events were delivered; null before the watch is created.
  private @Nullable ResponseHeader header;
  private ClientCall<byte[], byte[]> member;
  private final Metadata headers = new Metadata();
  /// The first revision that was not delivered; 0 until a watch without a start revision is created.
  private long nextRevision;
  private int joined;
  private boolean waitsForReader;
  private boolean over;

  SharedWatch(JoinedWatches watches, WatchCreateRequest keys, Rewriting rewriting, Runnable whenOver) {
    this.watches = watches;
    this.keys = keys;
    this.member = watches.call();
    this.nextRevision = keys.getStartRevision();
    this.rewriting = rewriting;
    this.whenOver = whenOver;
  }

  /// The proxy does not resume a watch with a token, which may have expired, or with fragments, of which some may have
  /// been delivered.
  ///
  /// @param ofClient the headers of the client that opens the watch
  void start(Metadata ofClient) {
    headers.merge(ofClient);
    if (ClientMetadata.of(ofClient).token() == null && !keys.getFragment()) {
      headers.put(RESUMES, "true");
    }
    create();
  }

  private void create() {
    Metadata passedOn = new Metadata();
    passedOn.merge(headers);
    member.start(this, passedOn);
    ask(WatchRequest.newBuilder().setCreateRequest(keys.toBuilder().setStartRevision(nextRevision)).build());
    member.request(1);
  }

  private void ask(WatchRequest request) {
    member.sendMessage(rewriting.request(request.toByteArray()));
  }

  /// A client that joins later is told that its watch starts at the current revision of this one.
  void add(Follower follower) {
    follower.follows(this);
    followers.add(follower);
    ResponseHeader now = header;
    if (now != null) {
      follower.tell(WatchResponse.newBuilder().setHeader(now).setCreated(true).build());
    }
    count();
    ready(); // with a second follower, the watch no longer waits for a slow one
  }

  void remove(Follower follower) {
    followers.remove(follower);
    awaitingProgress.remove(follower);
    count();
    if (followers.isEmpty()) {
      end();
      member.cancel("nobody watches any more", null);
    }
  }

  private void end() {
    if (!over) {
      over = true;
      count();
      whenOver.run();
    }
  }

  private void count() {
    int now = over ? 0 : Math.max(0, followers.size() - 1);
    watches.metrics().proxyJoinedWatchers.add(now - joined);
    joined = now;
  }

  @Nullable ResponseHeader header() {
    return header;
  }

  /// Requests a progress notification for `follower`.
  void askForProgress(Follower follower) {
    awaitingProgress.add(follower);
    requestProgress();
  }

  private void requestProgress() {
    ask(WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()).build());
  }

  // ---- Responses from the member ----

  @Override
  public void onMessage(byte[] answer) {
    watches.home().execute(() -> heard(answer));
  }

  private void heard(byte[] answer) {
    if (over) {
      return;
    }
    WatchResponse response;
    try {
      response = WatchResponse.parseFrom(rewriting.answer(answer));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a member's answer that is none", e);
    }
    if (response.getCreated() && header != null) {
      resumed(response);
      return;
    }
    header = reached(response);
    if (!response.getCreated() || nextRevision == 0) {
      nextRevision = Math.max(nextRevision, header.getRevision() + 1);
    }
    if (isOnlyForWaitingFollowers(response)) {
      awaitingProgress.forEach(follower -> follower.tell(response));
      awaitingProgress.clear();
    } else {
      watches.metrics().proxySharedAnswers.add(joined);
      for (Follower follower : List.copyOf(followers)) {
        tell(follower, response);
      }
    }
    if (response.getCanceled()) {
      end();
      member.cancel("it has ended", null);
    } else {
      readOn();
    }
  }

  /// The answer to a request for progress, or the progress that a member reports before it sends the proxy away.
  private boolean isOnlyForWaitingFollowers(WatchResponse response) {
    boolean isProgress = response.getEventsCount() == 0 && !response.getCreated() && !response.getCanceled();
    return isProgress && (response.getWatchId() == OF_THE_STREAM || !keys.getProgressNotify());
  }

  private void resumed(WatchResponse confirmation) {
    if (confirmation.getCanceled()) {
      fail(Status.UNAVAILABLE.withDescription(confirmation.getCancelReason()));
      member.cancel("it was refused", null);
      return;
    }
    if (!awaitingProgress.isEmpty()) {
      requestProgress(); // the last member has not answered
    }
    readOn();
  }

  /// While a watch catches up, the member's headers are ahead of its events.
  private static ResponseHeader reached(WatchResponse response) {
    if (response.getEventsCount() == 0) {
      return response.getHeader();
    }
    long last = response.getEventsList().getLast().getKv().getModRevision();
    return response.getHeader().toBuilder().setRevision(last).build();
  }

  private void tell(Follower follower, WatchResponse response) {
    if (followers.size() == 1 || follower.stream().isReady() || response.getEventsCount() == 0) {
      follower.tell(response);
      return;
    }
    // a slow client gets its own watch, so that it neither delays the others nor fills a buffer
    remove(follower);
    long from = response.getEvents(0).getKv().getModRevision();
    watches.open(follower, keys.toBuilder().setStartRevision(from).build());
  }

  /// A single follower sets the pace. With several followers, the watch waits for none.
  private void readOn() {
    waitsForReader = followers.size() == 1 && !followers.getFirst().stream().isReady();
    if (!waitsForReader) {
      member.request(1);
    }
  }

  /// A follower reads again.
  void ready() {
    if (waitsForReader && !over) {
      readOn();
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    watches.home().execute(() -> closed(status));
  }

  private void closed(Status status) {
    if (over) {
      return;
    }
    if (headers.containsKey(RESUMES) && isSentAway(status)) {
      waitsForReader = false;
      watches.home().schedule(this::resume, RESUME_MILLIS, TimeUnit.MILLISECONDS);
    } else {
      fail(status.isOk() ? Status.UNAVAILABLE.withDescription("the member has gone") : status);
    }
  }

  /// A damaged member refuses watches for good, so the clients hear of it.
  private static boolean isSentAway(Status status) {
    return Stream.of(Outage.values())
        .anyMatch(outage -> outage != Outage.DAMAGED && outage.refusal().text().equals(status.getDescription()));
  }

  private void resume() {
    if (!over) {
      member = watches.call();
      create();
    }
  }

  private void fail(Status why) {
    end();
    List.copyOf(followers).forEach(follower -> follower.stream().fail(why));
  }
}

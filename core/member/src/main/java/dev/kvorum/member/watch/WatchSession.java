package dev.kvorum.member.watch;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EncodedFields;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.env.Cancellable;
import dev.kvorum.member.request.ClientId;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.MemoryShares;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One watch stream: its watchers, and the bounded outbox that the transport drains.
///
/// The transport calls [#create], [#cancel], [#progress] and [#close] on any thread. When the outlet signals responses,
/// it takes them with [#poll] at the client's pace. Everything else belongs to the watch loop.
public final class WatchSession {
  private static final long OUTBOX_BYTES_MAX = 8L << 20;

  /// One outbox takes at most this fraction of the shared memory, or one response.
  private static final int OUTBOX_PARTS = 8;

  /// A response of this size always fits into an empty outbox, so that other streams' large responses cannot delay it.
  static final long SMALL_BYTES = 4 * 1024;

  /// Memory is released in units of this size, because all streams share the counter.
  private static final long LUMP_BYTES = 16 * 1024;

  /// The transport stops reading above this many unhandled requests and unsent responses. A client that never reads
  /// cannot fill the memory.
  private static final int UNANSWERED_MAX = 256;

  private final WatchHub hub;
  private final WatchBudget room;
  private final int responsesMax;
  private final Runnable outlet;
  private final BooleanSupplier dropsResponses;
  private final ConcurrentLinkedQueue<Queued> outbox = new ConcurrentLinkedQueue<>();
  private final AtomicInteger queued = new AtomicInteger();
  private final AtomicLong queuedBytes = new AtomicLong();
  /// Polled, and not given back yet.
  private final AtomicLong polledBytes = new AtomicLong();
  private final AtomicInteger requests = new AtomicInteger();
  /// Set when a watcher waits for room in the outbox. The thread that makes room clears it and notifies the hub.
  private volatile boolean starved;
  private volatile ClientId client = ClientId.MEMBER;

  /// Owned by the watch loop. A compacted watcher stays as null: its id is taken until it is cancelled.
  final NavigableMap<Long, @Nullable Watcher> watchers = new TreeMap<>();
  MemoryShares.@Nullable Share memoryShare;
  long nextId;
  boolean closed;
  /// See [#prepareResume].
  boolean isLeaving;
  /// Null until a watcher has asked for progress notifications.
  @Nullable Cancellable nextProgress;

  /// @param firstRevision of the events; 0 for a response without events
  private record Queued(Encoded response, long watchId, long firstRevision) {}

  /// @param responsesMax in the outbox, beyond which no more events are put there
  /// @param outlet called from the watch loop when there is something to [#poll]; must not block
  WatchSession(WatchHub hub, WatchBudget room, int responsesMax, Runnable outlet, BooleanSupplier dropsResponses) {
    this.hub = hub;
    this.room = room;
    this.responsesMax = responsesMax;
    this.outlet = outlet;
    this.dropsResponses = dropsResponses;
  }

  /// Sets the stream's client, before its first request.
  public void client(ClientId id) {
    client = id;
  }

  ClientId client() {
    return client;
  }

  /// Creates a watcher. The response comes through the outbox.
  ///
  /// @param login the watcher is cancelled when this user loses read permission for its keys
  /// @param forbidden called if the user lacks that permission now; must not block
  public void create(WatchCreateRequest request, Login login, Consumer<EtcdException> forbidden) {
    requests.incrementAndGet();
    hub.create(this, request, login, forbidden);
  }

  public void create(WatchCreateRequest request, Login login) {
    create(request, login, why -> {});
  }

  /// As [#create], for an anonymous caller.
  public void create(WatchCreateRequest request) {
    create(request, Login.NOBODY);
  }

  /// Refuses a create request.
  public void refuse(EtcdException why) {
    requests.incrementAndGet();
    hub.refuse(this, why);
  }

  /// An unknown id is ignored, as etcd does.
  public void cancel(long id) {
    requests.incrementAndGet();
    hub.cancel(this, id);
  }

  /// Asks for one progress response for the whole stream.
  public void progress() {
    requests.incrementAndGet();
    hub.progress(this);
  }

  /// Prepares the end of the stream, if `client` can resume all its watchers unnoticed. The session then queues no more
  /// responses, and the transport must send the queued ones before it ends the stream. Otherwise the stream goes on.
  ///
  /// @param then runs on the watch loop, only if the stream is to end
  public void prepareResume(ResumingClient client, Runnable then) {
    hub.prepareResume(this, client, then);
  }

  /// Whether the transport may read another request. After false, check again after the outlet's signal or a [#poll].
  public boolean takesRequests() {
    return requests.get() + queued.get() < UNANSWERED_MAX;
  }

  /// The hub has dealt with a request, answered or not.
  void handled() {
    requests.decrementAndGet();
  }

  /// Closes the stream and removes its watchers. A second call does nothing.
  public void close() {
    hub.close(this);
  }

  /// The next response, or null when there is none now.
  ///
  /// Call it only when the client has accepted the previous responses, including after the last one, because the call
  /// releases their memory. Do not call it after [#close].
  public @Nullable Encoded poll() {
    Queued head = outbox.poll();
    Encoded next = head == null ? null : head.response();
    if (next == null || polledBytes.get() >= LUMP_BYTES) {
      room.give(polledBytes.getAndSet(0));
    }
    if (next != null) {
      int left = queued.decrementAndGet();
      queuedBytes.addAndGet(-next.size());
      polledBytes.addAndGet(next.size());
      if (starved && left <= responsesMax / 2) {
        starved = false;
        hub.drained();
      }
    }
    return next;
  }

  /// Queues a response without checking the limit: a control response, or a batch that has already found room.
  void send(Encoded response) {
    send(response, 0, 0);
  }

  void send(Encoded response, long watchId, long firstRevision) {
    if (closed || isLeaving || dropsResponses.getAsBoolean()) {
      return;
    }
    room.take(response.size());
    queued.incrementAndGet();
    queuedBytes.addAndGet(response.size());
    outbox.add(new Queued(response, watchId, firstRevision));
  }

  /// The revision of the oldest event in the outbox, by watch ID.
  Map<Long, Long> oldestQueuedRevisions() {
    Map<Long, Long> oldest = new TreeMap<>();
    for (Queued each : outbox) {
      if (each.firstRevision() != 0) {
        oldest.putIfAbsent(each.watchId(), each.firstRevision());
      }
    }
    return oldest;
  }

  /// Whether the outbox is empty. If not, the hub is notified when a response has been taken.
  boolean isEmptyOrAwaits() {
    if (queued.get() > 0) {
      starved = true;
    }
    return queued.get() == 0;
  }

  int queuedResponses() {
    return queued.get();
  }

  long queuedBytes() {
    return queuedBytes.get();
  }

  /// In the outbox. Any thread.
  long pendingEvents() {
    return outbox.stream()
        .mapToLong(one -> EncodedFields.count(one.response(), WatchResponse.EVENTS_FIELD_NUMBER))
        .sum();
  }

  /// Discards the responses that remain in the outbox.
  void forget() {
    long bytes = polledBytes.getAndSet(0);
    for (Queued left = outbox.poll(); left != null; left = outbox.poll()) {
      bytes += left.response().size();
    }
    room.give(bytes);
  }

  void flush() {
    outlet.run();
  }

  /// Whether this outbox accepts another batch, provided that the shared memory has room. An empty outbox always does.
  boolean hasRoom() {
    if (isBelow(responsesMax)) {
      return true;
    }
    starved = true;
    // the transport may have drained it between the test and the flag
    return isBelow(responsesMax / 2 + 1);
  }

  private boolean isBelow(int responses) {
    int waiting = queued.get();
    return waiting == 0
        || waiting < responses
            && queuedBytes.get() < Math.min(OUTBOX_BYTES_MAX, room.shareBytes() / OUTBOX_PARTS);
  }

  /// The largest response that can be queued now. It only grows until the watch loop queues one.
  long fitting() {
    if (!hasRoom()) {
      return 0;
    }
    return Math.max(room.fitting(), queued.get() == 0 ? SMALL_BYTES : 0);
  }
}

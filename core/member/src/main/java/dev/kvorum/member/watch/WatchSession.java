package dev.kvorum.member.watch;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EncodedFields;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.member.call.Login;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One watch stream: its watchers, and the bounded outbox the front drains.
///
/// The front calls [#create], [#cancel], [#progress] and [#close], and takes responses with [#poll] whenever the
/// outlet says there are some, as fast as its peer reads. Any thread; the rest is the watch loop's.
public final class WatchSession {
  private static final long OUTBOX_BYTES_MAX = 8L << 20;

  /// Of the room that all streams have, one outbox takes no more than such a part, or one response.
  private static final int OUTBOX_PARTS = 8;

  /// A response of that size finds room in an empty outbox always, so that others' large ones do not hold it up.
  static final long SMALL_BYTES = 4 * 1024;

  /// What has been taken by the network is given back in lumps: the count is shared by all streams.
  private static final long LUMP_BYTES = 16 * 1024;

  /// Requests not yet dealt with and responses not yet taken, beyond which the front reads no more requests: a client
  /// that asks and never listens must not fill our memory with answers.
  private static final int UNANSWERED_MAX = 256;

  private final WatchHub hub;
  private final WatchRoom room;
  private final int responsesMax;
  private final Runnable outlet;
  private final BooleanSupplier dropsResponses;
  private final ConcurrentLinkedQueue<Queued> outbox = new ConcurrentLinkedQueue<>();
  private final AtomicInteger queued = new AtomicInteger();
  private final AtomicLong queuedBytes = new AtomicLong();
  /// Polled, and not given back yet.
  private final AtomicLong polledBytes = new AtomicLong();
  private final AtomicInteger requests = new AtomicInteger();
  /// Set when a watcher waits for room; whoever makes room clears it and tells the hub.
  private volatile boolean starved;
  private volatile String client = "";

  /// Owned by the watch loop. A compacted watcher stays as null: its id is taken until it is cancelled.
  final NavigableMap<Long, @Nullable Watcher> watchers = new TreeMap<>();
  long nextId;
  boolean closed;
  boolean notifiesProgress;

  /// @param firstRevision of the events; 0 for a response without events
  private record Queued(Encoded response, long watchId, long firstRevision) {}

  /// @param responsesMax in the outbox, beyond which no more events are put there
  /// @param outlet called from the watch loop when there is something to [#poll]; must not block
  WatchSession(WatchHub hub, WatchRoom room, int responsesMax, Runnable outlet, BooleanSupplier dropsResponses) {
    this.hub = hub;
    this.room = room;
    this.responsesMax = responsesMax;
    this.outlet = outlet;
    this.dropsResponses = dropsResponses;
  }

  /// Sets the client's address, for the list of watchers.
  public void client(String address) {
    client = address;
  }

  String client() {
    return client;
  }

  /// Asks for a watcher; the answer comes through the outbox, as does everything else.
  ///
  /// @param login who asks; the watcher ends when he may not read its keys any more
  /// @param forbidden hears that he may not read them now; must not block
  public void create(WatchCreateRequest request, Login login, Consumer<EtcdException> forbidden) {
    requests.incrementAndGet();
    hub.create(this, request, login, forbidden);
  }

  public void create(WatchCreateRequest request, Login login) {
    create(request, login, why -> {});
  }

  /// As [#create], for who has not signed in.
  public void create(WatchCreateRequest request) {
    create(request, Login.NOBODY);
  }

  /// Answers that there will be no watcher.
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

  /// Whether the front may read another request. When false, it may again after some call of the outlet, or some
  /// [#poll].
  public boolean takesRequests() {
    return requests.get() + queued.get() < UNANSWERED_MAX;
  }

  /// The hub has dealt with a request, answered or not.
  void handled() {
    requests.decrementAndGet();
  }

  /// The stream is gone: its watchers go too. Again is fine.
  public void close() {
    hub.close(this);
  }

  /// The next response, or null when there is none now.
  ///
  /// To be called only when the peer has taken what was polled before, and once more then: that is how memory is known
  /// to be free again. Never again once the stream is closed.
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

  /// Puts a response out, whether there is room or not: control responses and the batch that found room.
  void send(Encoded response) {
    send(response, 0, 0);
  }

  void send(Encoded response, long watchId, long firstRevision) {
    if (closed || dropsResponses.getAsBoolean()) {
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

  /// Whether the outbox is empty. If not, the hub hears when a response has been taken.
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

  /// Nobody will take what is left.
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

  /// Whether another batch may be put out, if all streams together have room for it. An empty outbox takes one always.
  boolean hasRoom() {
    if (isBelow(responsesMax)) {
      return true;
    }
    starved = true;
    // the front may have drained it between the test and the flag
    return isBelow(responsesMax / 2 + 1);
  }

  private boolean isBelow(int responses) {
    int waiting = queued.get();
    return waiting == 0
        || waiting < responses
            && queuedBytes.get() < Math.min(OUTBOX_BYTES_MAX, room.shareBytes() / OUTBOX_PARTS);
  }

  /// The most bytes a response may have to be put out now. Until the watch loop puts something out, it only grows.
  long fitting() {
    if (!hasRoom()) {
      return 0;
    }
    return Math.max(room.fitting(), queued.get() == 0 ? SMALL_BYTES : 0);
  }
}

package dev.kvorum.member.watch;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EncodedFields;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The bounded queue of one stream's responses. The watch loop fills it, and the transport empties it with [#poll].
///
/// A [LargeResponse] arrives in pieces, which nothing may come between. Meanwhile the outbox has no room for events,
/// and keeps other responses back.
final class Outbox {
  private static final long BYTES_MAX = 8L << 20;

  /// One outbox takes at most this fraction of the shared memory, or one response.
  private static final int SHARE_PARTS = 8;

  /// A response of this size always fits into an empty outbox, so that other streams' large responses cannot delay it.
  private static final long SMALL_BYTES = 4 * 1024;

  /// Memory is released in units of this size, because all streams share the counter.
  private static final long LUMP_BYTES = 16 * 1024;

  /// @param missingBytes of the message that `bytes` is a chunk of
  /// @param firstRevision of the events; 0 for a response without events
  private record Entry(Encoded bytes, int missingBytes, long watchId, long firstRevision) {}

  private final WatchHub hub;
  private final WatchBudget room;
  private final int responsesMax;
  private final BooleanSupplier isDamaged;
  final Runnable outlet;
  private final Queue<Entry> entries = new ConcurrentLinkedQueue<>();
  private final AtomicInteger queued = new AtomicInteger();
  private final AtomicLong queuedBytes = new AtomicLong();
  /// Polled, and not released yet.
  private final AtomicLong polledBytes = new AtomicLong();
  /// Set when the watch loop waits for room here. The thread that makes room clears it and wakes the loop.
  private volatile boolean starved;
  /// The response whose pieces are arriving. [LargeResponses] sets it.
  volatile @Nullable LargeResponse large;
  /// Of the entry that was polled last. Owned by the transport.
  int missingBytes;
  /// Set before the stream ends. Only a large response that has begun is still queued then.
  boolean isSealed;
  boolean isClosed;

  Outbox(WatchHub hub, WatchContext context, Runnable outlet, BooleanSupplier isDamaged) {
    this.hub = hub;
    this.room = context.room();
    this.responsesMax = context.batches().watchResponses();
    this.outlet = outlet;
    this.isDamaged = isDamaged;
  }

  @Nullable Encoded poll() {
    Entry next = entries.poll();
    if (next == null || polledBytes.get() >= LUMP_BYTES) {
      room.give(polledBytes.getAndSet(0));
    }
    if (next == null) {
      return null;
    }
    int left = queued.decrementAndGet();
    queuedBytes.addAndGet(-next.bytes().size());
    polledBytes.addAndGet(next.bytes().size());
    missingBytes = next.missingBytes();
    if (starved && left <= responsesMax / 2) {
      starved = false;
      hub.wake();
    }
    return next.bytes();
  }

  /// Queues a response without events. It needs no room.
  void add(Encoded response) {
    LargeResponse ahead = large;
    if (!isSealed && ahead != null) {
      ahead.keptBack.add(response);
    } else if (!isSealed) {
      queue(response, 0, 0, 0);
    }
  }

  /// Queues events that have found room. The parameters are those of an [Entry].
  void queue(Encoded bytes, int missing, long watchId, long firstRevision) {
    if (!dropsResponses()) {
      room.take(bytes.size());
      queued.incrementAndGet();
      queuedBytes.addAndGet(bytes.size());
      entries.add(new Entry(bytes, missing, watchId, firstRevision));
      hub.signalAfterBatch(this);
    }
  }

  boolean dropsResponses() {
    return isClosed || isDamaged.getAsBoolean();
  }

  /// The most bytes of events that can be queued now. After 0, the loop is woken when that may have changed.
  long fitting() {
    long bytes = fittingNow();
    if (bytes > 0) {
      return bytes;
    }
    starved = true;
    return fittingNow(); // the transport may have emptied it before the flag was set
  }

  private long fittingNow() {
    if (isSealed || large != null) {
      return 0;
    }
    long shared = room.fitting();
    int waiting = queued.get();
    if (waiting == 0) {
      return Math.max(shared, SMALL_BYTES);
    }
    boolean isFull =
        waiting >= responsesMax || queuedBytes.get() >= Math.min(BYTES_MAX, room.shareBytes() / SHARE_PARTS);
    return isFull || shared < SMALL_BYTES ? 0 : shared;
  }

  /// Whether it is empty. If not, the loop is woken when that may have changed.
  boolean isEmptyOrAwaits() {
    if (queued.get() > 0) {
      starved = true;
    }
    return queued.get() == 0;
  }

  int size() {
    return queued.get();
  }

  long bytes() {
    return queuedBytes.get();
  }

  /// Any thread.
  long pendingEvents() {
    return entries.stream().mapToLong(one -> EncodedFields.count(one.bytes(), WatchResponse.EVENTS_FIELD_NUMBER)).sum();
  }

  /// The revision of the oldest event that the transport has not taken, by watch ID.
  Map<Long, Long> oldestRevisions() {
    Map<Long, Long> oldest = new TreeMap<>();
    for (Entry each : entries) {
      if (each.firstRevision() != 0) {
        oldest.putIfAbsent(each.watchId(), each.firstRevision());
      }
    }
    LargeResponse next = large;
    if (next != null) {
      oldest.putIfAbsent(next.watcher.id, next.revision);
    }
    return oldest;
  }

  /// Discards all responses, and releases their memory.
  void close() {
    isClosed = true;
    long bytes = polledBytes.getAndSet(0);
    for (Entry left = entries.poll(); left != null; left = entries.poll()) {
      bytes += left.bytes().size();
    }
    room.give(bytes);
  }
}

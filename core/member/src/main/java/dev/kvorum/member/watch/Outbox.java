package dev.kvorum.member.watch;

import dev.kvorum.api.Encoded;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The queue of one stream's responses. The watch loop fills it, and the transport empties it with [#poll].
///
/// It takes as many responses with events as etcd's queue does, whatever their size. Only [Eviction] limits the bytes.
final class Outbox {
  private final WatchHub hub;
  private final WatchMemory memory;
  private final int responsesMax;
  private final BooleanSupplier isDamaged;
  final Runnable outlet;
  private final Queue<QueuedResponse> responses = new ConcurrentLinkedQueue<>();
  private final AtomicInteger queued = new AtomicInteger();
  /// Set while the transport or the watch loop takes something out. Neither waits for the other.
  private final AtomicBoolean isInUse = new AtomicBoolean();
  /// Set when the watch loop waits for room here. The thread that makes room clears it and wakes the loop.
  private volatile boolean starved;
  /// Set from an eviction until the client has read what was left.
  private volatile boolean isEvicted;
  /// See [WatchSession#sendInChunks]; 0 if chunks consist of whole fields.
  volatile int chunkBytes;
  /// See [WatchSession#keepsOldView].
  volatile boolean keepsOldView;
  /// Of the message that was polled last. Owned by the transport.
  int missingBytes;
  /// Whether [PieceReader] has a view for it.
  boolean hasView;
  /// Set before the stream ends.
  boolean isSealed;
  boolean isClosed;

  Outbox(WatchHub hub, WatchContext context, Runnable outlet, BooleanSupplier isDamaged) {
    this.hub = hub;
    this.memory = context.memory();
    // Besides its queue, etcd holds the response that it is sending, and the first that has found no room.
    this.responsesMax = context.batches().watchResponses() + 2;
    this.outlet = outlet;
    this.isDamaged = isDamaged;
  }

  @Nullable Encoded poll(int bytesMax) {
    if (!isInUse.compareAndSet(false, true)) {
      return null; // the outlet is called after the eviction
    }
    try {
      return take(bytesMax);
    } finally {
      isInUse.set(false);
    }
  }

  private @Nullable Encoded take(int bytesMax) {
    QueuedResponse first = responses.peek();
    if (first == null) {
      if (isEvicted) {
        isEvicted = false;
        hub.wake();
      }
      return null;
    }
    QueuedResponse.Chunk chunk = first.take(bytesMax);
    if (chunk != null && chunk.missingBytes() == 0) {
      responses.remove();
      if (queued.decrementAndGet() <= responsesMax / 2 && starved) {
        starved = false;
        hub.wake();
      }
    }
    if (first.isStored && first.heldBytes() == 0) {
      hub.readOn(this);
    }
    if (chunk == null) {
      return null;
    }
    missingBytes = chunk.missingBytes();
    return chunk.bytes();
  }

  /// Queues a response without events. It needs no room.
  void add(Encoded response) {
    add(response, false);
  }

  void addProgress(Encoded response) {
    add(response, true);
  }

  private void add(Encoded bytes, boolean isProgress) {
    if (!isSealed) {
      QueuedResponse response = new QueuedResponse(memory, null, isProgress);
      response.hold(bytes, 0, null);
      queue(response);
    }
  }

  void queue(QueuedResponse response) {
    if (dropsResponses()) {
      response.drop();
    } else {
      queued.incrementAndGet();
      responses.add(response);
      hub.signalAfterBatch(this);
    }
  }

  boolean dropsResponses() {
    return isClosed || isDamaged.getAsBoolean();
  }

  /// Whether it takes events. After false, the loop is woken when that may have changed.
  ///
  /// @param onlyIfEmpty whether the client must have read all earlier responses
  boolean hasRoom(boolean onlyIfEmpty) {
    if (isSealed || hasView || isEvicted) {
      return false;
    }
    int limit = onlyIfEmpty ? 1 : responsesMax;
    if (queued.get() >= limit) {
      starved = true;
    }
    return queued.get() < limit; // the transport may have emptied it before the flag was set
  }

  /// Frees the memory of the events. Those of a response that has begun are stored, if the store still has them. The
  /// later ones are removed, together with the progress notifications that would overtake them.
  ///
  /// @return the removed responses, in order; null if nothing was done, because it is closed or being polled
  @Nullable List<QueuedResponse> evict(long compactRevision) {
    if (!isInUse.compareAndSet(false, true)) {
      return null;
    }
    List<QueuedResponse> removed = new ArrayList<>();
    for (Iterator<QueuedResponse> each = responses.iterator(); each.hasNext(); ) {
      QueuedResponse response = each.next();
      EventSpan events = response.events;
      if (events != null && removed.isEmpty() && (response.hasBegun() || events.followsFragment)) {
        if (response.isStored || events.outlasts(compactRevision)) {
          response.store(events);
          events.pieceBytes = 0;
        }
      } else if (events != null || response.isProgress && !removed.isEmpty()) {
        each.remove();
        queued.decrementAndGet();
        response.drop();
        removed.add(response);
      }
    }
    isEvicted = true;
    isInUse.set(false);
    hub.signalAfterBatch(this);
    return removed;
  }

  /// Any thread.
  @Nullable QueuedResponse first() {
    return responses.peek();
  }

  /// The events of the first response that is stored.
  @Nullable EventSpan firstStored() {
    for (QueuedResponse response : responses) {
      if (response.isStored) {
        return response.events;
      }
    }
    return null;
  }

  int size() {
    return queued.get();
  }

  /// What is in memory, including what other outboxes share.
  long bytes() {
    return responses.stream().mapToLong(QueuedResponse::heldBytes).sum();
  }

  /// [#bytes], and the heap that their responses add.
  long memoryBytes() {
    return responses.stream().mapToLong(QueuedResponse::memoryBytes).sum();
  }

  /// Any thread.
  long pendingEvents() {
    return responses.stream().mapToLong(one -> one.events == null ? 0 : one.events.count).sum();
  }

  /// The revision of the oldest event that the transport has not taken, by watch ID.
  Map<Long, Long> oldestRevisions() {
    Map<Long, Long> oldest = new TreeMap<>();
    for (QueuedResponse each : responses) {
      if (each.events != null) {
        oldest.putIfAbsent(each.events.watcher.id, each.events.first.main());
      }
    }
    return oldest;
  }

  /// Discards all responses. The transport can be polling only if the member has stopped, and nothing is counted then.
  void close() {
    isClosed = true;
    if (isInUse.compareAndSet(false, true)) {
      for (QueuedResponse left = responses.poll(); left != null; left = responses.poll()) {
        left.drop();
      }
    }
  }
}

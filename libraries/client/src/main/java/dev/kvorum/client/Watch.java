package dev.kvorum.client;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.rpc.Deadline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Delivers the changes to some keys exactly once, in order and in whole revisions, across lost connections, members
/// and leaders. It ends only with [#close] or an exception.
///
/// A slow reader blocks no other watch. Its buffer is bounded, and when the buffer is full, the watch later resumes
/// from the server's history. If that history has been compacted, the reader gets an exception.
///
/// One thread may read it at a time; any thread may close it.
public final class Watch implements AutoCloseable {
  /// The approximate limit of the reader's buffer. One revision always fits.
  static final long WAITING_BYTES_MAX = 4 << 20;

  private final Watches watches;
  private final Scheduler scheduler;
  private final Keys keys;
  private final WatchRequest request;
  /// Only the watch of a lock has one.
  private final @Nullable Runnable listener;

  // all that follows is guarded by the lock of `watches`

  /// Ends the wait of the reader.
  private CompletableFuture<Void> changed = new CompletableFuture<>();
  private @Nullable Runnable observer;
  private boolean isConnected;
  private final AtomicLong disconnections = new AtomicLong();
  private final AtomicBoolean hasSilence = new AtomicBoolean();
  private final Deque<Changes> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private volatile @Nullable RequestException end;
  private volatile boolean isStanding;
  private boolean isBehind;
  private boolean isResuming;
  private boolean needsVerification;
  private final WatchPosition position;
  private final WatchHistory history;
  /// The events of a revision of which more may follow.
  private final List<Event> begun = new ArrayList<>();

  Watch(Watches watches, Keys keys, WatchRequest request, @Nullable Runnable listener) {
    this.watches = watches;
    this.keys = keys;
    this.request = request;
    this.listener = listener;
    this.scheduler = keys.scheduler();
    this.position = new WatchPosition(request.revision());
    this.history = new WatchHistory(watches, keys, request, position);
  }

  /// Waits for the next revision that changed what is watched.
  ///
  /// @throws CompactedException when changes were missed, since the history was compacted
  /// @throws RestoredException when the cluster no longer has the history that was reported
  /// @throws RequestException when the watch has ended otherwise
  public Changes next() throws InterruptedException {
    Changes next = null;
    while (next == null) {
      next = next(Duration.ofDays(1));
    }
    return next;
  }

  /// Like [#next()], but waits for at most `patience`.
  ///
  /// @return null if no changes arrived in that time
  public @Nullable Changes next(Duration patience) throws InterruptedException {
    await(() -> !waiting.isEmpty(), patience);
    return poll();
  }

  /// Like [#next], without waiting. @return null if there are no changes
  @Nullable Changes poll() {
    watches.lock().lock();
    try {
      if (waiting.isEmpty()) {
        throwIfEnded();
        return null;
      }
      Changes next = waiting.remove();
      waitingBytes -= next.sizeBytes();
      if (isBehind && waitingBytes <= WAITING_BYTES_MAX / 2) {
        isBehind = false;
        watches.register(this);
      }
      return next;
    } finally {
      watches.lock().unlock();
    }
  }

  /// Waits until a server has taken it on: from then on nothing is missed.
  void awaitStanding(Duration patience) throws InterruptedException {
    await(this::isStanding, patience);
    if (!isStanding) {
      throwIfEnded();
      String text = EtcdError.CONTEXT_DEADLINE_EXCEEDED.message();
      String cause = watches.whyUnanswered();
      throw new NotDoneException(GrpcCode.DEADLINE_EXCEEDED, cause == null ? text : text + ": " + cause);
    }
  }

  /// Waits until `condition` holds, the watch has ended, or the time is over.
  private void await(BooleanSupplier condition, Duration timeout) throws InterruptedException {
    Deadline deadline = scheduler.deadline(timeout);
    while (true) {
      CompletableFuture<Void> next;
      watches.lock().lockInterruptibly();
      try {
        if (condition.getAsBoolean() || end != null || deadline.hasPassed()) {
          return;
        }
        if (changed.isDone()) {
          changed = new CompletableFuture<>();
        }
        next = changed;
      } finally {
        watches.lock().unlock();
      }
      scheduler.pause(deadline.leftNanos(), next);
    }
  }

  private void throwIfEnded() {
    if (end != null) {
      throw end;
    }
  }

  /// Runs `task` now, and whenever the watch has changes, has lost its server or has ended. It must not block.
  void observe(Runnable task) {
    watches.locked(() -> observer = task);
    task.run();
  }

  /// For any thread.
  long disconnections() {
    return disconnections.get();
  }

  /// Whether the server has been silent since the last call. For any thread.
  boolean takeSilence() {
    return hasSilence.getAndSet(false);
  }

  void streamIsSilent() {
    hasSilence.set(true);
    wakeReader();
  }

  void streamEnded() {
    if (isConnected) {
      isConnected = false;
      disconnections.incrementAndGet();
      wakeReader();
    }
  }

  @Override
  public void close() {
    watches.forget(this, new NotDoneException(GrpcCode.CANCELED, "the watch is closed"));
  }

  /// In the namespace of the watch.
  Keys keys() {
    return keys;
  }

  WatchRequest request() {
    return request;
  }

  WatchPosition position() {
    return position;
  }

  WatchHistory history() {
    return history;
  }

  /// A lock reads its queue whenever its watch resumes, so that watch keeps no history.
  boolean isForLock() {
    return listener != null;
  }

  /// Whether [#next] has something to return. For any thread.
  boolean hasChanges() {
    watches.lock().lock();
    try {
      return !waiting.isEmpty();
    } finally {
      watches.lock().unlock();
    }
  }

  /// For any thread.
  boolean hasEnded() {
    return end != null;
  }

  boolean isBehind() {
    return isBehind;
  }

  boolean isStanding() {
    return isStanding;
  }

  /// A new stream has begun, maybe to a restored cluster.
  void streamChanged() {
    isResuming = isStanding;
    needsVerification = !history.expected().isEmpty();
  }

  boolean needsVerification() {
    return needsVerification;
  }

  void verified() {
    needsVerification = false;
  }

  /// Begins a new registration, and drops an incomplete revision, which comes again.
  ///
  /// @return the start revision, which is not above `revisionMax`
  long resume(long revisionMax) {
    begun.clear();
    return position.resume(revisionMax);
  }

  void end(RequestException reason) {
    if (end == null) {
      end = reason;
      signal();
    }
  }

  /// Takes a confirmation, events or progress. When too much waits, the rest is left out, and [#isBehind].
  void receive(WatchAnswer answer) {
    if (answer.isCreated()) {
      confirm(answer.revision());
    } else if (!answer.isProgress()) {
      receiveEvents(answer);
    } else if (begun.isEmpty() && position.advance(answer.revision()) && request.tellsProgress()) {
      if (!waiting.isEmpty() && waiting.getLast().events().isEmpty()) {
        waiting.removeLast(); // unread progress must not pile up
      }
      hand(new Changes(answer.revision(), List.of()));
    }
  }

  private void confirm(long revision) {
    position.created(revision);
    if (listener == null) {
      history.readIfDue();
    } else if (isResuming) {
      listener.run();
    }
    isResuming = false;
    isStanding = true;
    isConnected = true;
    wakeReader();
  }

  private void receiveEvents(WatchAnswer answer) {
    for (Event event : answer.events()) {
      if (event.keyValue().modRevision() < position.nextRevision()) {
        continue;
      }
      if (!begun.isEmpty() && begun.get(0).keyValue().modRevision() != event.keyValue().modRevision()) {
        hand();
      }
      if (isBehind) {
        return;
      }
      begun.add(event);
    }
    if (!answer.isFragment() && !begun.isEmpty()) {
      hand();
    }
  }

  private void hand() {
    Changes whole = new Changes(begun.get(0).keyValue().modRevision(), begun);
    position.advance(whole.revision());
    if (!isForLock()) {
      history.reported(whole);
    }
    begun.clear();
    hand(whole);
  }

  private void hand(Changes changes) {
    waiting.add(changes);
    waitingBytes += changes.sizeBytes();
    isBehind = waitingBytes > WAITING_BYTES_MAX;
    signal();
  }

  private void wakeReader() {
    changed.complete(null);
    if (observer != null) {
      observer.run();
    }
  }

  private void signal() {
    wakeReader();
    if (listener != null) {
      listener.run();
    }
  }
}

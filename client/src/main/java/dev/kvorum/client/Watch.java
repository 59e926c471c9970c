package dev.kvorum.client;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;

/// Tells of changes to some keys, each once, in order, and each revision as a whole, whatever happens to connections,
/// members and leaders meanwhile. It ends only by [#close], or by an exception that says why.
///
/// Who reads slowly holds up nobody: what waits for him is bounded, and past that bound the server keeps his place and
/// is asked again from there. He can fall behind until the history is compacted under him, and is told so.
///
/// One thread may read it at a time; any may close it.
public final class Watch implements AutoCloseable {
  /// What may wait for its reader, roughly; at least one revision always may.
  static final long WAITING_BYTES_MAX = 4 << 20;

  private final Watches watches;
  private final WatchRequest request;

  // all that follows is guarded by the lock of `watches`

  private final Condition changed;
  private final Queue<Changes> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private @Nullable RequestException end;
  private long id;
  private boolean isStanding;
  private boolean isBehind;
  /// The first revision that is still to be told; 0 while that depends on when the server hears of the watch.
  private long nextRevision;
  /// What has come of `nextRevision` or a later one, while more of it may follow.
  private final List<Event> begun = new ArrayList<>();

  Watch(Watches watches, WatchRequest request) {
    this.watches = watches;
    this.request = request;
    this.changed = watches.condition();
    this.nextRevision = request.revision();
  }

  /// Waits for the next revision that changed what is watched.
  ///
  /// @throws CompactedException when changes were missed, since the history was compacted
  /// @throws RequestException when the watch has ended otherwise
  public Changes next() throws InterruptedException {
    Changes next = null;
    while (next == null) {
      next = next(Duration.ofDays(1));
    }
    return next;
  }

  /// The same for at most `patience`. @return null when nothing came
  public @Nullable Changes next(Duration patience) throws InterruptedException {
    watches.lock().lockInterruptibly();
    try {
      long leftNanos = TimeUnit.NANOSECONDS.convert(patience);
      while (waiting.isEmpty()) {
        if (end != null) {
          throw end;
        }
        if (leftNanos <= 0) {
          return null;
        }
        leftNanos = changed.awaitNanos(leftNanos);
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
    watches.lock().lockInterruptibly();
    try {
      long leftNanos = TimeUnit.NANOSECONDS.convert(patience);
      while (!isStanding) {
        if (end != null) {
          throw end;
        }
        if (leftNanos <= 0) {
          throw new NotDoneException(GrpcCode.DEADLINE_EXCEEDED, EtcdError.CONTEXT_DEADLINE_EXCEEDED.message());
        }
        leftNanos = changed.awaitNanos(leftNanos);
      }
    } finally {
      watches.lock().unlock();
    }
  }

  @Override
  public void close() {
    watches.forget(this, new NotDoneException(GrpcCode.CANCELED, "the watch is closed"));
  }

  WatchRequest request() {
    return request;
  }

  long nextRevision() {
    return nextRevision;
  }

  boolean isBehind() {
    return isBehind;
  }

  boolean isStanding() {
    return isStanding;
  }

  /// What its present registration is called; 0 before the first.
  long id() {
    return id;
  }

  /// Drops what was cut off in the middle: it comes again, whole.
  void registerAs(long next) {
    id = next;
    begun.clear();
  }

  /// A server has taken it on, at that revision of its store.
  void stand(long revision) {
    if (nextRevision == 0) {
      nextRevision = revision + 1;
    }
    isStanding = true;
    changed.signalAll();
  }

  void end(RequestException reason) {
    if (end == null) {
      end = reason;
      changed.signalAll();
    }
  }

  /// Takes what a server says. When too much waits, the rest is left out, and [#isBehind].
  void tell(WatchAnswer answer) {
    for (Event event : answer.events()) {
      long revision = event.keyValue().modRevision();
      if (revision < nextRevision) {
        continue;
      }
      if (!begun.isEmpty() && begun.get(0).keyValue().modRevision() != revision) {
        hand();
      }
      if (isBehind) {
        return;
      }
      begun.add(event);
    }
    if (!answer.isFragment() && !begun.isEmpty()) {
      hand();
    } else if (answer.events().isEmpty() && answer.revision() >= nextRevision) {
      nextRevision = answer.revision() + 1;
      if (request.tellsProgress()) {
        hand(new Changes(answer.revision(), List.of()));
      }
    }
  }

  private void hand() {
    Changes whole = new Changes(begun.get(0).keyValue().modRevision(), begun);
    begun.clear();
    nextRevision = whole.revision() + 1;
    hand(whole);
  }

  private void hand(Changes changes) {
    waiting.add(changes);
    waitingBytes += changes.sizeBytes();
    isBehind = waitingBytes > WAITING_BYTES_MAX;
    changed.signalAll();
  }
}

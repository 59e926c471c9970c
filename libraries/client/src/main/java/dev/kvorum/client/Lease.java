package dev.kvorum.client;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A lease that is kept alive until it is closed.
///
/// The client renews the lease after each third of its time to live (TTL). A failed renewal is retried after a short
/// pause. The lease becomes [Hold#DOUBTFUL] only after renewals have failed for nearly two thirds of the TTL. The lease
/// may still exist then, because leases do not expire while the cluster has no leader. So the client keeps retrying
/// until the cluster renews the lease or reports that it has ended.
///
/// The client counts the TTL from just before it sends a renewal, so the lease becomes doubtful before it can expire in
/// the cluster. If the client's machine was suspended, the client learns of an expiry from the next response.
///
/// Renewals and listeners run on the client's own threads. A busy common pool or a listener that blocks delays neither.
public final class Lease implements AutoCloseable {
  /// How certain it is that the lease still exists.
  public enum Hold {
    /// The lease was granted or renewed recently enough that it cannot have expired.
    SURE,
    /// The lease could not be renewed for nearly its whole time to live. It may have expired, and its locks may have
    /// other holders by now.
    DOUBTFUL,
    /// The lease has expired or was revoked, or the client has stopped renewing it, as after [Lease#close].
    LOST
  }

  /// Doubt begins one part in this many of the TTL early, for a late timer and for clocks that run at different rates.
  private static final int MARGIN_DIVISOR = 50;
  /// etcd's `grpc-proxy` sends renewals to the cluster only every 500 ms.
  private static final long TRY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(750);
  private static final long TRY_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);
  private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

  private final Requests requests;
  private final long id;

  /// Guards all that follows. It is not `this`, because the application can synchronize on a lease.
  private final Object lock = new Object();

  private final Map<String, Place> places = new HashMap<>();
  /// Run under the lock at each change of `told`. They do not block.
  private final Set<Runnable> observers = new LinkedHashSet<>();
  private long ttlNanos;
  private long renewedNanos;
  private Hold told = Hold.SURE;
  private long releasedRevision;

  /// @param renewedNanos when it was asked for, or renewed last
  Lease(Requests requests, long id, long ttlNanos, long renewedNanos) {
    this.requests = requests;
    this.id = id;
    this.ttlNanos = ttlNanos;
    this.renewedNanos = renewedNanos;
    plan();
  }

  public long id() {
    return id;
  }

  public Duration ttl() {
    synchronized (lock) {
      return Duration.ofNanos(ttlNanos);
    }
  }

  /// The current state of the lease. The listeners of [#onChange] may learn of a change slightly later.
  public Hold hold() {
    synchronized (lock) {
      if (sureNanos() <= 0) {
        become(Hold.DOUBTFUL);
      }
      return told;
    }
  }

  /// The time until doubt begins.
  private long sureNanos() {
    return ttlNanos - ttlNanos / MARGIN_DIVISOR - (requests.scheduler().nanos() - renewedNanos);
  }

  /// Reports the state of the lease to `listener`, now and at each change. [Hold#LOST] is final. The calls of one
  /// listener are made in order, and do not wait for other listeners.
  public void onChange(Consumer<Hold> listener) {
    Runnable observer =
        new Runnable() {
          private CompletableFuture<Void> calls = CompletableFuture.completedFuture(null);

          @Override
          public void run() {
            Hold news = told;
            calls =
                calls.thenRunAsync(() -> listener.accept(news), requests.scheduler()::run).exceptionally(Lease::report);
          }
        };
    synchronized (lock) {
      hold();
      observers.add(observer);
      observer.run();
    }
  }

  /// Runs `observer` at each later change. It must not block.
  void observe(Runnable observer) {
    synchronized (lock) {
      observers.add(observer);
    }
  }

  /// Like [#observe], if the lease is [Hold#SURE]. @return whether it is
  boolean observeIfSure(Runnable observer) {
    synchronized (lock) {
      return hold() == Hold.SURE && observers.add(observer);
    }
  }

  void stopObserving(Runnable observer) {
    synchronized (lock) {
      observers.remove(observer);
    }
  }

  /// A listener's exception is reported as an uncaught exception. The other listeners are still called.
  private static @Nullable Void report(Throwable thrown) {
    Thread thread = Thread.currentThread();
    thread.getUncaughtExceptionHandler().uncaughtException(thread, thrown);
    return null;
  }

  /// Takes `place` in a queue, of which a lease can have but one.
  ///
  /// @return the one before, if it was to be left and maybe is not yet
  @Nullable Place enter(String queue, Place place) {
    synchronized (lock) {
      Place before = places.get(queue);
      if (before != null && !before.isLeft()) {
        throw new IllegalStateException("this lease has its place in the queue of " + queue + " already");
      }
      places.put(queue, place);
      return before;
    }
  }

  /// What is to be left of a queue: `place`, if the lease has none there; null while it wants the one it has.
  @Nullable Place placeToLeave(String queue, Place place) {
    synchronized (lock) {
      Place known = places.putIfAbsent(queue, place);
      return known == null ? place : known.isLeft() ? known : null;
    }
  }

  /// Does something after a while, if the lease still stands then.
  void later(Duration after, Runnable task) {
    requests
        .scheduler()
        .after(
            after.toNanos(),
            () -> {
              if (hold() != Hold.LOST) {
                task.run();
              }
            });
  }

  void leave(String queue, Place place) {
    synchronized (lock) {
      places.remove(queue, place);
      releasedRevision = Math.max(releasedRevision, place.revision());
    }
  }

  /// The highest create revision of the places that this lease has left.
  long releasedRevision() {
    synchronized (lock) {
      return releasedRevision;
    }
  }

  /// Revokes the lease, which deletes its keys. If the cluster cannot be reached, the lease expires later. An interrupt
  /// that is pending does not prevent the revocation, and stays pending.
  @Override
  public void close() {
    if (abandon()) {
      Duration ttl = ttl();
      Leases leases = new Leases(ttl.compareTo(requests.patience()) < 0 ? requests.within(ttl) : requests);
      try {
        Requests.despitePendingInterrupt(() -> leases.revoke(id));
      } catch (RequestException e) {
        // it ends by itself
      }
    }
  }

  /// Stops renewing the lease without revoking it. The lease expires when its time to live ends.
  ///
  /// @return false if the lease was already [Hold#LOST]
  public boolean abandon() {
    return change(Hold.LOST);
  }

  /// Schedules the next renewal, and the change to doubt if no renewal succeeds.
  private void plan() {
    synchronized (lock) {
      long sinceNanos = requests.scheduler().nanos() - renewedNanos;
      requests.scheduler().afterNonBlocking(Math.max(0, ttlNanos / 3 - sinceNanos), this::renew);
      requests.scheduler().afterNonBlocking(Math.max(0, sureNanos()), this::hold);
    }
  }

  private void renew() {
    if (requests.isClosed().get()) {
      abandon();
    }
    long askedNanos = requests.scheduler().nanos();
    long tryNanos;
    synchronized (lock) {
      if (told == Hold.LOST) {
        return;
      }
      tryNanos = Math.min(TRY_NANOS_MAX, Math.max(TRY_NANOS_MIN, ttlNanos / 4));
    }
    // A member without a leader refuses the renewal at once.
    CallOptions options = new CallOptions(Duration.ofNanos(tryNanos), Map.of("hasleader", "true"));
    try {
      requests
          .send(Leases.RENEWAL, Request.withNumber(Pb.LeaseKeepAliveRequest.ID, id), options)
          .whenComplete((answer, failure) -> hear(askedNanos, answer, failure));
    } catch (RuntimeException | OutOfMemoryError e) {
      hear(askedNanos, null, e);
    }
  }

  private void hear(long askedNanos, byte @Nullable [] answer, @Nullable Throwable failure) {
    long ttlSeconds = answer == null ? -1 : ttlSeconds(answer);
    if (ttlSeconds > 0) {
      renewed(askedNanos, TimeUnit.SECONDS.toNanos(ttlSeconds));
    } else if (ttlSeconds == 0 || isGone(failure)) {
      become(Hold.LOST);
    } else {
      long pauseNanos = Math.min(PAUSE_NANOS_MAX, Math.max(PAUSE_NANOS_MIN, ttl().toNanos() / 40));
      requests.scheduler().afterNonBlocking(pauseNanos, this::renew);
    }
  }

  private void renewed(long askedNanos, long nextTtlNanos) {
    synchronized (lock) {
      hold(); // a doubt counts even if its timer is late
      ttlNanos = nextTtlNanos;
      renewedNanos = askedNanos;
      if (sureNanos() > 0) {
        become(Hold.SURE);
      }
      plan();
    }
  }

  /// @return -1 if the answer cannot be read
  private static long ttlSeconds(byte[] answer) {
    try {
      return Math.max(0, Leases.Counts.read(new ProtoReader(answer)).ttl);
    } catch (WireFormatException e) {
      return -1;
    }
  }

  private static boolean isGone(@Nullable Throwable failure) {
    CallException call = failure == null ? null : Verdict.callException(failure);
    return call != null && call.text().equals(EtcdError.LEASE_NOT_FOUND.message());
  }

  /// A change that the application has not asked for.
  private void become(Hold next) {
    Telemetry telemetry = requests.telemetry();
    synchronized (lock) {
      if (change(next) && telemetry != null && !requests.isClosed().get()) {
        telemetry.leaseChanged(id, next);
      }
    }
  }

  /// @return whether that is news
  private boolean change(Hold next) {
    synchronized (lock) {
      if (told == next || told == Hold.LOST) {
        return false;
      }
      told = next;
      observers.forEach(Runnable::run);
      if (next == Hold.LOST) { // timers keep this object for up to its TTL, but need not keep its locks
        observers.clear();
        places.clear();
      }
      return true;
    }
  }
}

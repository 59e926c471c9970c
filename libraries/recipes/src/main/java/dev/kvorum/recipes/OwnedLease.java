package dev.kvorum.recipes;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Lease;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Txn;
import dev.kvorum.client.rpc.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// The lease of one lock request, registration or claim.
///
/// Recipes share no lease. So one revocation removes the key, and also defeats a request that is still on its way to
/// create that key. If the revocation fails, the lease's expiry does the same.
final class OwnedLease {
  static final Duration DEFAULT_TTL = Duration.ofSeconds(10);

  private static final Duration REVOKE_WAIT = Duration.ofSeconds(2);
  private static final Duration LAST_WRITE_WAIT = Duration.ofSeconds(1);

  private final Etcd etcd;
  private final Lease lease;
  private final AtomicBoolean isEnded = new AtomicBoolean();
  private final CompletableFuture<Void> revoked = new CompletableFuture<>();

  OwnedLease(Etcd etcd, Duration ttl) {
    this.etcd = etcd;
    this.lease = etcd.leases().keep(ttl);
  }

  static Duration requireTtl(Duration ttl) {
    if (ttl.toSeconds() < 1 || ttl.toDays() > 365) {
      throw new IllegalArgumentException("the TTL must be between a second and a year, not " + ttl);
    }
    return ttl;
  }

  Lease lease() {
    return lease;
  }

  /// Stops the renewals, and revokes the lease in the background.
  void end() {
    endAfter(null);
  }

  private void endAfter(@Nullable Txn lastWrite) {
    lease.abandon();
    if (isEnded.compareAndSet(false, true)) {
      etcd.scheduler().run(() -> revoke(lastWrite));
    }
  }

  /// Like [#end], and waits for the revocation, because the program may be about to exit. An outage ends the wait.
  void close() {
    closeAfter(null);
  }

  /// @param lastWrite is tried before the revocation
  void closeAfter(@Nullable Txn lastWrite) {
    endAfter(lastWrite);
    awaitCleanup(etcd, REVOKE_WAIT, revoked);
  }

  /// An interrupt does not end this wait, because it is often the reason for the cleanup. The interrupt stays pending.
  static void awaitCleanup(Etcd etcd, Duration timeout, CompletableFuture<?> done) {
    Deadline deadline = etcd.scheduler().deadline(timeout);
    boolean isInterrupted = false;
    while (!done.isDone() && !deadline.hasPassed()) {
      try {
        etcd.scheduler().pause(deadline.leftNanos(), done);
      } catch (InterruptedException e) {
        isInterrupted = true;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void tryWrite(Txn write) {
    try {
      etcd.withTimeout(LAST_WRITE_WAIT).keys().run(write);
    } catch (RequestException e) {
      // the revocation matters more
    }
  }

  private void revoke(@Nullable Txn lastWrite) {
    try {
      if (lastWrite != null) {
        tryWrite(lastWrite);
      }
      etcd.withTimeout(lease.ttl()).leases().revoke(lease.id());
    } catch (RequestException e) {
      // the lease has ended, or it expires
    } finally {
      revoked.complete(null);
    }
  }
}

package dev.kvorum.member.apply;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Clock;
import java.util.Iterator;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The waiters by request ID, until their entry is applied or they time out. Any thread.
public final class Waiters {
  private final ConcurrentHashMap<Long, Parked> parked = new ConcurrentHashMap<>();
  private final Clock clock;
  private final long timeoutNanos;

  private record Parked(Waiter waiter, long deadlineNanos) {}

  public Waiters(Clock clock, long timeoutNanos) {
    this.clock = clock;
    this.timeoutNanos = timeoutNanos;
  }

  public void park(long id, Waiter waiter) {
    parked.put(id, new Parked(waiter, clock.nanos() + timeoutNanos));
  }

  /// @return null when no waiter is registered under `id`
  public @Nullable Waiter take(long id) {
    Parked found = parked.remove(id);
    return found == null ? null : found.waiter();
  }

  public boolean isParked(long id) {
    return parked.containsKey(id);
  }

  public int count() {
    return parked.size();
  }

  /// Chooses the timeout error for a request that has waited since `sinceNanos`.
  @FunctionalInterface
  public interface TimeoutReason {
    EtcdError since(long sinceNanos);
  }

  /// Refuses the waiters that have timed out. Their entries may still be applied. As in etcd, a proposal that Raft has
  /// not taken gets another status.
  public void refuseLate(TimeoutReason reason) {
    long now = clock.nanos();
    for (Iterator<java.util.Map.Entry<Long, Parked>> all = parked.entrySet().iterator(); all.hasNext(); ) {
      java.util.Map.Entry<Long, Parked> one = all.next();
      long deadline = one.getValue().deadlineNanos();
      if (now - deadline >= 0) {
        boolean isProposed = one.getValue().waiter().isProposed();
        EtcdError why = isProposed ? reason.since(deadline - timeoutNanos) : EtcdError.CONTEXT_DEADLINE_EXCEEDED;
        refuse(one.getKey(), EtcdException.of(why));
      }
    }
  }

  public void refuseAll(EtcdError why) {
    for (Long id : parked.keySet()) {
      refuse(id, EtcdException.of(why));
    }
  }

  /// Does nothing if no waiter is parked under `id`.
  public void refuse(long id, EtcdException why) {
    Waiter waiter = take(id);
    if (waiter != null) {
      waiter.refused(why);
    }
  }
}

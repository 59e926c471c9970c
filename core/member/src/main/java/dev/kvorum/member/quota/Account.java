package dev.kvorum.member.quota;

import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.state.keys.KeySums;
import dev.kvorum.state.keys.KvView;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// What one prefix holds, and what is reserved in it. Owned by the [QuotaLoop], but any thread may use the quota and
/// read the status.
final class Account {
  private static final long REFUSING_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Map<Bytes, PendingKey> pending = new HashMap<>();
  private final AtomicLong refusals = new AtomicLong();
  private volatile PrefixQuota quota;
  private volatile Usage used = Usage.NONE;
  private Usage reserved = Usage.NONE;

  /// What has changed since the view that is being measured.
  private Usage sinceView = Usage.NONE;

  private boolean isKnown;
  private volatile long refusedAtNanos;

  Account(PrefixQuota quota) {
    this.quota = quota;
  }

  PrefixQuota quota() {
    return quota;
  }

  /// @param changed has the same prefix, and counts the same
  void setLimits(PrefixQuota changed) {
    quota = changed;
  }

  QuotaStatus status(long nowNanos) {
    long count = refusals.get();
    return new QuotaStatus(quota, used, count, count > 0 && nowNanos - refusedAtNanos < REFUSING_NANOS);
  }

  // ---- What is stored ----

  /// False before the first measurement, and after changes that were not counted.
  boolean isKnown() {
    return isKnown;
  }

  void beginMeasurement() {
    sinceView = Usage.NONE;
  }

  /// @param isComplete whether all changes since [#beginMeasurement] were counted
  void endMeasurement(KeySums sums, boolean isComplete) {
    used = quota.usageOf(sums).plus(sinceView);
    isKnown = isComplete;
  }

  /// @param storedBytes the key's size after the change
  void changed(Bytes key, KeySums difference, long storedBytes) {
    Usage usage = quota.usageOf(difference);
    used = used.plus(usage);
    sinceView = sinceView.plus(usage);
    PendingKey known = pending.get(key);
    if (known != null) {
      update(key, known, () -> known.setStoredBytes(storedBytes));
    }
  }

  /// Any key may have changed.
  void lostTrack(KvView view) {
    isKnown = false;
    new HashMap<>(pending).forEach((key, each) -> update(key, each, () -> each.setStoredBytes(view.sizeOf(key, 0))));
  }

  // ---- What is in flight ----

  /// The writes in flight to `key`. A new value is kept only by [#update].
  PendingKey pendingOf(Bytes key, KvView view) {
    PendingKey known = pending.get(key);
    return known != null ? known : new PendingKey(quota.countsHistory(), view.sizeOf(key, 0));
  }

  /// Runs `change` on `writes`, and reserves the room that they need then.
  void update(Bytes key, PendingKey writes, Runnable change) {
    reserved = reserved.minus(writes.reserved());
    change.run();
    reserved = reserved.plus(writes.reserved());
    if (writes.isIdle()) {
      pending.remove(key);
    } else {
      pending.put(key, writes);
    }
  }

  @Nullable EtcdException refusal(Usage growth) {
    return quota.refusal(used.plus(reserved), growth);
  }

  void countRefusal(long nowNanos) {
    refusedAtNanos = nowNanos;
    refusals.incrementAndGet();
  }
}

package dev.kvorum.member.quota;

import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.reserve.Purpose;
import dev.kvorum.state.keys.KeySums;
import dev.kvorum.state.keys.KvView;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What one prefix holds, and what is reserved in it. Owned by the [QuotaLoop], but any thread may use the quota and
/// read the status.
final class Account {
  private static final long REFUSING_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long RESERVE_KEYS_MIN = 32;
  private static final long RESERVE_BYTES_MIN = 64 << 10;

  /// With history, each put counts with its whole value, which can have 1.5 MiB.
  private static final long RESERVE_HISTORY_BYTES_MIN = 4 << 20;

  private final Map<Bytes, PendingKey> pending = new HashMap<>();
  private final AtomicLong refusals = new AtomicLong();
  private final Reserve keyReserve = new Reserve(RESERVE_KEYS_MIN);
  private final Reserve byteReserve;
  private volatile PrefixQuota quota;
  private volatile Usage used = Usage.NONE;
  private Usage reserved = Usage.NONE;

  /// What has changed since the view that is being measured.
  private Usage sinceView = Usage.NONE;

  private boolean isKnown;
  private volatile long refusedAtNanos;

  Account(PrefixQuota quota) {
    this.quota = quota;
    this.byteReserve = new Reserve(quota.countsHistory() ? RESERVE_HISTORY_BYTES_MIN : RESERVE_BYTES_MIN);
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

  /// @param purposes is asked only if `growth` exceeds a limit
  /// @return null if the limits or their reserves have room for `growth`
  @Nullable EtcdException refusal(Usage growth, Supplier<Purpose> purposes) {
    PrefixQuota limits = quota;
    Usage taken = used.plus(reserved);
    keyReserve.observe(limits.keysMax(), used.keys(), taken.keys());
    byteReserve.observe(limits.bytesMax(), used.bytes(), taken.bytes());
    if (!keyReserve.isNeededFor(growth.keys()) && !byteReserve.isNeededFor(growth.bytes())) {
      return null;
    }
    // An empty prefix has nothing to free, so a limit of 0 keeps it empty.
    Purpose purpose = used.equals(Usage.NONE) ? Purpose.GROWTH : purposes.get();
    if (!keyReserve.admits(growth.keys(), purpose)) {
      return limits.keysRefusal();
    }
    return byteReserve.admits(growth.bytes(), purpose) ? null : limits.bytesRefusal();
  }

  /// Call it after [#refusal] has returned null for `growth`.
  void admit(Usage growth) {
    keyReserve.spend(growth.keys());
    byteReserve.spend(growth.bytes());
  }

  void countRefusal(long nowNanos) {
    refusedAtNanos = nowNanos;
    refusals.incrementAndGet();
  }
}

package dev.kvorum.state.lease;

import dev.kvorum.env.Bytes;
import dev.kvorum.state.keys.KeySpans;
import dev.kvorum.state.keys.LeaseKeys;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The leases and their keys at one moment. Any thread, which may read the ID and the granted TTL of a [Lease].
public final class LeasesView {
  private final LeasesBySlot leases;
  private final LeaseKeys.View keys;

  LeasesView(LeasesBySlot leases, LeaseKeys.View keys) {
    this.leases = leases;
    this.keys = keys;
  }

  /// In no particular order.
  public Stream<Lease> all() {
    return IntStream.range(0, leases.slotCount()).mapToObj(leases::get).filter(Objects::nonNull);
  }

  /// 0 for a free slot.
  public long idOf(int slot) {
    Lease lease = leases.get(slot);
    return lease == null ? 0 : lease.id();
  }

  public long keyCount(Lease lease) {
    return keys.count(lease.slot());
  }

  public boolean allIn(Lease lease, KeySpans spans) {
    return keys.allIn(lease.slot(), spans);
  }

  /// Visits the keys from `start` on, in order, until the visitor returns false.
  ///
  /// @return the key for which it did so, or else the empty key
  public Bytes visitKeys(Lease lease, Bytes start, Predicate<Bytes> visitor) {
    return keys.visit(lease.slot(), start, visitor);
  }
}

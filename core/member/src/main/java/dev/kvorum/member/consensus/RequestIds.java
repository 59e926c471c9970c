package dev.kvorum.member.consensus;

import java.util.concurrent.atomic.AtomicLong;

/// Unique request IDs in etcd's layout: the low 16 bits of the member ID, then a 48-bit counter that is seeded with the
/// start time in milliseconds. IDs are unique across restarts if a run averages fewer than 256 IDs a millisecond. Any
/// thread.
public final class RequestIds {
  private static final long SUFFIX_MASK = (1L << 48) - 1;

  private final long prefix;
  private final AtomicLong suffix;

  public RequestIds(long memberId, long wallMillis) {
    prefix = memberId << 48;
    suffix = new AtomicLong((wallMillis & ((1L << 40) - 1)) << 8);
  }

  public long next() {
    return prefix | (suffix.incrementAndGet() & SUFFIX_MASK);
  }

  /// A positive, non-zero id for a lease whose creator chose none.
  public long nextLeaseId() {
    long id;
    do {
      id = next() & Long.MAX_VALUE;
    } while (id == 0);
    return id;
  }
}

package dev.kvorum.client;

import org.jspecify.annotations.Nullable;

/// Writes one key.
///
/// @param value null to leave the one it has, which it must have then
/// @param lease with which it ends; 0 for none, [#SAME_LEASE] for the one it has
/// @param tellsPrevious whether the answer says what was there before
public record Put(Bytes key, @Nullable Bytes value, long lease, boolean tellsPrevious)
    implements Operation<PutResult> {
  public static final long SAME_LEASE = -1;

  public static Put of(Bytes key, Bytes value) {
    return new Put(key, value, 0, false);
  }

  public static Put of(String key, String value) {
    return of(Bytes.of(key), Bytes.of(value));
  }

  public Put lease(long id) {
    return new Put(key, value, id, tellsPrevious);
  }

  public Put lease(Lease lease) {
    return lease(lease.id());
  }

  public Put withPrevious() {
    return new Put(key, value, lease, true);
  }
}

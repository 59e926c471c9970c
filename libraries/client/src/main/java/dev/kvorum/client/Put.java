package dev.kvorum.client;

import org.jspecify.annotations.Nullable;

/// Writes one key.
///
/// @param value null to keep the current value; the key must then exist
/// @param lease to attach the key to; 0 for none, [#SAME_LEASE] to keep the current one
/// @param tellsPrevious whether the result includes the previous key value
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

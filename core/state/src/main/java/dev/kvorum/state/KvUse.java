package dev.kvorum.state;

/// How much one request asked of the key store, as etcd's metrics count it: by operations, not by keys.
///
/// Guards and previous values count as ranges. A txn that writes counts twice, once for its checks and once for its
/// writes.
///
/// @param deletes deletions asked for, of keys that were not there, too
/// @param putBytes of the keys and values put
/// @param txns store transactions of more than one operation
public record KvUse(int ranges, int puts, int deletes, long putBytes, int txns) {
  public static final KvUse NONE = new KvUse(0, 0, 0, 0, 0);

  /// A transaction that only reads.
  static KvUse ofReads(int ranges) {
    return new KvUse(ranges, 0, 0, 0, ranges > 1 ? 1 : 0);
  }

  /// The revocation of a lease with this many keys.
  static KvUse ofDeletes(int deletes) {
    return new KvUse(0, 0, deletes, 0, deletes > 1 ? 1 : 0);
  }
}

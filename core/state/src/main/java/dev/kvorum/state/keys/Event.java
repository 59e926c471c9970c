package dev.kvorum.state.keys;

import dev.kvorum.env.Bytes;

/// One change of one key, for watchers. [KvView#previous] returns the key's previous value.
///
/// @param kv encoded `mvccpb.KeyValue`, read-only: of a put as it is stored, of a deletion its key and mod_revision
/// @param main the revision; all events of a txn share it
/// @param sub its place in the txn
/// @param isCreate whether a put created the key
public record Event(Type type, Bytes key, byte[] kv, long main, int sub, boolean isCreate) {
  /// In the wire's numbering.
  public enum Type {
    PUT,
    DELETE
  }

  /// What the stored `record` of a revision tells.
  static Event of(byte[] record, long main, int sub, boolean tombstone) {
    Bytes key = Bytes.wrap(StoredKv.keyOf(record));
    return tombstone
        ? deletion(key, main, sub)
        : new Event(Type.PUT, key, record, main, sub, StoredKv.decode(record).version() == 1);
  }

  static Event deletion(Bytes key, long main, int sub) {
    return new Event(Type.DELETE, key, StoredKv.encodeDeleted(key.array(), main), main, sub, false);
  }
}

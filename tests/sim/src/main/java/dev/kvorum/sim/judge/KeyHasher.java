package dev.kvorum.sim.judge;

import com.google.protobuf.ByteString;
import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.env.Bytes;
import dev.kvorum.sim.model.Change;
import dev.kvorum.sim.model.Kv;
import dev.kvorum.sim.model.Store;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/// The expected HashKV, computed from the history alone.
final class KeyHasher {
  private KeyHasher() {}

  /// Revisions up to the compaction count only if they are still in force at `revision`. In a store without keys, all
  /// that the compaction has left counts. But a compaction at a deletion keeps the tombstone, and its own hash follows
  /// the first rule.
  ///
  /// @param compacted -1 when nothing was compacted
  static List<Integer> hashes(Store end, long compacted, long revision) {
    List<List<Change>> history = end.history();
    Map<Bytes, Change> kept = inForce(history, revision);
    int hash = hash(history, compacted, revision, kept);
    return kept.isEmpty()
        ? List.of(hash, hash(history, compacted, revision, inForce(history, compacted)))
        : List.of(hash);
  }

  private static Map<Bytes, Change> inForce(List<List<Change>> history, long revision) {
    Map<Bytes, Change> kept = new HashMap<>();
    for (long at = 2; at <= revision; at++) {
      for (Change change : history.get((int) at)) {
        kept.put(change.key(), change);
      }
    }
    kept.values().removeIf(Change::isDelete);
    return kept;
  }

  private static int hash(List<List<Change>> history, long compacted, long revision, Map<Bytes, Change> kept) {
    CRC32C crc = new CRC32C();
    crc.update("key".getBytes(java.nio.charset.StandardCharsets.UTF_8));
    for (long at = 2; at <= revision; at++) {
      int sub = 0;
      for (Change change : history.get((int) at)) {
        if (at > compacted || kept.get(change.key()) == change) {
          add(crc, at, sub, change);
        }
        sub++;
      }
    }
    return (int) crc.getValue();
  }

  private static void add(CRC32C crc, long main, int sub, Change change) {
    ByteBuffer key = ByteBuffer.allocate(18).putLong(main).put((byte) '_').putLong(sub);
    Kv after = change.after();
    KeyValue.Builder record = KeyValue.newBuilder().setKey(ByteString.copyFrom(change.key().array()));
    if (after == null) {
      key.put((byte) 't');
    } else {
      record
          .setCreateRevision(after.create())
          .setModRevision(after.mod())
          .setVersion(after.version())
          .setValue(ByteString.copyFrom(after.value().array()))
          .setLease(after.lease());
    }
    crc.update(key.flip());
    crc.update(record.build().toByteArray());
  }
}

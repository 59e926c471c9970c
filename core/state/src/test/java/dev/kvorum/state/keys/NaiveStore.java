package dev.kvorum.state.keys;

import dev.kvorum.env.Bytes;
import dev.kvorum.state.backend.RevisionKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The store as one list of all changes ever made, asked by walking it: slow, and too simple to be wrong.
final class NaiveStore {
  record Row(long main, int sub, Bytes key, boolean tombstone, long created, long version, Bytes value, long lease) {
    byte[] record() {
      return tombstone
          ? StoredKv.encode(key.array(), 0, 0, 0, new byte[0], 0)
          : StoredKv.encode(key.array(), created, main, version, value.array(), lease);
    }
  }

  final List<Row> rows = new ArrayList<>();
  long current = 1;
  long compacted = -1;

  /// The row in force for each key at `rev`, tombstones included.
  private TreeMap<Bytes, Row> newest(long rev) {
    TreeMap<Bytes, Row> newest = new TreeMap<>();
    for (Row row : rows) {
      if (row.main() <= rev) {
        newest.put(row.key(), row);
      }
    }
    return newest;
  }

  List<Row> live(KeyRange range, long rev) {
    List<Row> live = new ArrayList<>();
    newest(rev).forEach(
        (key, row) -> {
          if (!row.tombstone() && range.contains(key)) {
            live.add(row);
          }
        });
    return live;
  }

  @Nullable Row get(Bytes key, long rev) {
    Row found = newest(rev).get(key);
    return found == null || found.tombstone() ? null : found;
  }

  void put(long main, int sub, Bytes key, Bytes value, long lease) {
    Row before = get(key, Long.MAX_VALUE);
    rows.add(
        before == null
            ? new Row(main, sub, key, false, main, 1, value, lease)
            : new Row(main, sub, key, false, before.created(), before.version() + 1, value, lease));
  }

  int deleteRange(long main, int sub, KeyRange range) {
    return delete(main, sub, live(range, Long.MAX_VALUE));
  }

  int deleteAll(long main, int sub, long lease) {
    return delete(
        main, sub, live(KeyRange.all(), Long.MAX_VALUE).stream().filter(row -> row.lease() == lease).toList());
  }

  private int delete(long main, int sub, List<Row> doomed) {
    int next = sub;
    for (Row row : doomed) {
      rows.add(new Row(main, next++, row.key(), true, 0, 0, Bytes.EMPTY, 0));
    }
    return next - sub;
  }

  /// Whether the transaction of revision `main` changed some key more than once.
  boolean changedTwice(long main) {
    List<Bytes> changed = rows.stream().filter(row -> row.main() == main).map(Row::key).toList();
    return new HashSet<>(changed).size() < changed.size();
  }

  /// A literal implementation of etcd's HashKV, after the compaction has finished.
  int hash(long rev, long compactRev) {
    Set<Revision> inForce = keep(rev, false);
    Set<Revision> keep = inForce.isEmpty() ? keep(compactRev, true) : inForce;
    CRC32C crc = new CRC32C();
    crc.update("key".getBytes(java.nio.charset.StandardCharsets.UTF_8));
    for (Row row : rows) {
      Revision revision = new Revision(row.main(), row.sub());
      boolean dropped = row.main() <= compactRev && !keep.contains(revision);
      if (row.main() > rev || dropped || row.main() == compactRev && row.tombstone()) {
        continue;
      }
      crc.update(RevisionKey.encode(row.main(), row.sub(), row.tombstone()));
      crc.update(row.record());
    }
    return (int) crc.getValue();
  }

  Set<Revision> keep(long rev, boolean withTombstones) {
    Set<Revision> keep = new HashSet<>();
    for (Row row : newest(rev).values()) {
      if (!row.tombstone() || withTombstones && row.main() == rev) {
        keep.add(new Revision(row.main(), row.sub()));
      }
    }
    return keep;
  }
}

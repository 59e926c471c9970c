package dev.kvorum.state.keys;

import dev.kvorum.bolt.Cursor;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.InvariantViolation;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.backend.RevisionKey;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Some of the file's revisions, one behind another, read into a [Target]. One thread's at a time.
final class RevisionRun {
  /// Takes records in the order of their revisions.
  interface Target {
    /// @param lease the slot of the record's lease; 0 for none
    void add(StoredKv kv, long main, int sub, boolean tombstone, int lease);

    long heapBytes();
  }

  private final Backend backend;
  private final byte[] from;
  private final byte @Nullable [] to;
  private final LeaseBinding leases;

  private final byte[] key = new byte[RevisionKey.TOMBSTONE_SIZE];
  private @Nullable Cursor cursor;
  private boolean more;
  private boolean isDone;
  private long records;
  private long last;
  private int lastSub = -1;

  /// Where the search for `from` ended, and where reading did: keys, or null for the end of the bucket.
  private byte @Nullable [] entered;
  private byte @Nullable [] left;

  /// @param leases there are
  /// @param from where it begins, as the `key` bucket spells revisions
  /// @param to where the next begins; null for the last
  RevisionRun(Backend backend, LeaseBinding leases, byte[] from, byte @Nullable [] to) {
    this.backend = backend;
    this.leases = leases;
    this.from = from;
    this.to = to;
  }

  /// Reads on until the run [#isDone], or `target` takes more than `bytesMax`.
  void readInto(Target target, long bytesMax) throws CorruptionException {
    Cursor at = cursor;
    if (at == null) {
      at = backend.read().keys().cursor();
      cursor = at;
      more = at.seek(from);
      entered = more ? at.key() : null;
    }
    byte[] record = new byte[4096];
    while (!isDone && target.heapBytes() <= bytesMax) {
      if (more && readKey(at)) {
        int length = at.valueLength();
        record = length > record.length ? new byte[Math.max(length, 2 * record.length)] : record;
        at.copyValue(record, 0);
        restore(target, at.keyLength() == RevisionKey.TOMBSTONE_SIZE, record, length);
        more = at.next();
      } else {
        left = more ? at.key() : null;
        isDone = true;
      }
    }
  }

  boolean isDone() {
    return isDone;
  }

  /// Holds against each other where this run ended, reading on, and where `next` began, having looked for its beginning:
  /// a rotten key between them could end the one early, or let the other begin late, and what lies between be lost.
  void requireFollowedBy(RevisionRun next) throws CorruptionException {
    if (!Arrays.equals(left, next.entered)) {
      throw corrupt("the key bucket is out of order behind revision " + last + "." + lastSub);
    }
  }

  /// @return false when it belongs to the next run
  private boolean readKey(Cursor at) throws CorruptionException {
    int length = at.keyLength();
    if (at.isBucket()) {
      throw corrupt("the key bucket holds a bucket");
    }
    if (length != RevisionKey.SIZE && length != RevisionKey.TOMBSTONE_SIZE) {
      throw corrupt("the key bucket has a key of " + length + " bytes");
    }
    at.copyKey(key, 0);
    if (to != null && Arrays.compareUnsigned(key, 0, length, to, 0, to.length) >= 0) {
      return false;
    }
    if (!RevisionKey.isValid(key, length)) {
      throw corrupt("the key bucket has a key that is no revision");
    }
    long main = RevisionKey.main(key);
    int sub = RevisionKey.sub(key);
    if (main < last || main == last && sub <= lastSub || Arrays.compareUnsigned(key, 0, length, from, 0, from.length) < 0) {
      throw corrupt("revision " + main + "." + sub + " follows " + last + "." + lastSub);
    }
    last = main;
    lastSub = sub;
    return true;
  }

  private void restore(Target target, boolean tombstone, byte[] record, int length) throws CorruptionException {
    try {
      StoredKv kv = StoredKv.decode(record, length);
      target.add(kv, last, lastSub, tombstone, tombstone ? 0 : leases.slotOf(kv.lease()));
      records++;
    } catch (InvariantViolation e) {
      CorruptionException corruption = corrupt("the record of revision " + last + " is none: " + e.getMessage());
      corruption.initCause(e);
      throw corruption;
    }
  }

  private CorruptionException corrupt(String what) {
    return new CorruptionException(backend.file(), 0, what);
  }

  long records() {
    return records;
  }

  /// The main of its last revision; 0 when it has none.
  long last() {
    return last;
  }
}

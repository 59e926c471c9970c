package dev.kvorum.state.keys;

import dev.kvorum.bolt.Checksums;
import dev.kvorum.bolt.Cursor;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.InvariantViolation;
import dev.kvorum.state.backend.PendingRows;
import dev.kvorum.state.backend.RevisionKey;
import dev.kvorum.state.backend.SharedRead;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The stored rows of a [KvState] in order of revision, deletions included: bolt's first, then those not yet there. Not
/// thread-safe.
final class RevisionReader {
  private final KvState state;
  private final Cursor cursor;
  private final byte[] start;
  private final long fromMain;
  private final int fromSub;
  private boolean started;
  private boolean inBolt = true;
  private int slice;
  private @Nullable PendingRows pending;

  private final byte[] key = new byte[RevisionKey.TOMBSTONE_SIZE];
  private int keyLength;
  private byte[] record = new byte[0];
  private int recordLength;
  private byte @Nullable [] buffer;

  /// Begins at the first row whose main is at least `fromMain`.
  RevisionReader(KvState state, long fromMain) {
    this(state, fromMain, 0);
  }

  /// Begins at the first row whose revision is at least `fromMain`.`fromSub`.
  RevisionReader(KvState state, long fromMain, int fromSub) {
    this.state = state;
    this.cursor = state.cursor();
    this.fromMain = Math.max(0, fromMain);
    this.fromSub = fromSub;
    this.start = RevisionKey.encode(this.fromMain, fromSub);
  }

  /// Copies all records of bolt into one array, which the next row overwrites.
  RevisionReader reusingRecords() {
    buffer = new byte[0];
    return this;
  }

  boolean next() throws CorruptionException {
    if (inBolt) {
      boolean found = started ? cursor.next() : cursor.seek(start);
      started = true;
      if (found) {
        takeFromBolt();
        return true;
      }
      inBolt = false;
    }
    boolean found = takeFromPending();
    while (found && main() == fromMain && sub() < fromSub) {
      found = takeFromPending();
    }
    return found;
  }

  private void takeFromBolt() throws CorruptionException {
    keyLength = cursor.keyLength();
    if (keyLength == RevisionKey.SIZE || keyLength == RevisionKey.TOMBSTONE_SIZE) {
      cursor.copyKey(key, 0);
      if (RevisionKey.isValid(key, keyLength)) {
        takeRecord();
        return;
      }
    }
    throw new CorruptionException(state.read().tx().bolt().path(), 0, "the key bucket has a key that is no revision");
  }

  private void takeRecord() throws CorruptionException {
    recordLength = cursor.valueLength();
    if (buffer == null) {
      record = parsable(state.read(), cursor.value());
      return;
    }
    if (buffer.length < recordLength) {
      buffer = new byte[recordLength];
    }
    cursor.copyValue(buffer, 0);
    record = hasFinding(state.read()) ? parsable(state.read(), Arrays.copyOf(buffer, recordLength)) : buffer;
  }

  private boolean takeFromPending() {
    while (pending == null || !pending.next()) {
      if (slice == state.pending().length) {
        return false;
      }
      pending = new PendingRows(state.pending()[slice++], fromMain, state.currentRevision());
    }
    RevisionKey.write(key, pending.main(), pending.sub());
    key[RevisionKey.SIZE] = 't';
    keyLength = pending.isTombstone() ? RevisionKey.TOMBSTONE_SIZE : RevisionKey.SIZE;
    record = pending.record();
    recordLength = record.length;
    return true;
  }

  /// The revision as `key` bucket spells it; overwritten by the next row.
  byte[] key() {
    return key;
  }

  int keyLength() {
    return keyLength;
  }

  long main() {
    return RevisionKey.main(key);
  }

  int sub() {
    return RevisionKey.sub(key);
  }

  boolean isTombstone() {
    return keyLength == RevisionKey.TOMBSTONE_SIZE;
  }

  /// After [#reusingRecords], the array can be longer than [#recordLength].
  byte[] record() {
    return record;
  }

  int recordLength() {
    return recordLength;
  }

  /// The record of one put that must be in bolt.
  static byte[] read(SharedRead read, long main, int sub) throws CorruptionException {
    byte[] record = read.keys().get(RevisionKey.encode(main, sub));
    if (record == null) {
      throw missing(read, main, sub);
    }
    return parsable(read, record);
  }

  /// A read goes on after a wrong checksum, but its callers take a record that does not parse for a bug.
  static byte[] parsable(SharedRead read, byte[] record) throws CorruptionException {
    Checksums checksums = read.tx().bolt().checksums();
    if (checksums != null && checksums.hasFinding()) {
      try {
        StoredKv.decode(record);
      } catch (InvariantViolation malformed) {
        checksums.requireUndamaged();
      }
    }
    return record;
  }

  private static boolean hasFinding(SharedRead read) {
    Checksums checksums = read.tx().bolt().checksums();
    return checksums != null && checksums.hasFinding();
  }

  static CorruptionException missing(SharedRead read, long main, int sub) {
    return new CorruptionException(
        read.tx().bolt().path(), 0, "revision " + main + "." + sub + " is in the index and not in the file");
  }
}

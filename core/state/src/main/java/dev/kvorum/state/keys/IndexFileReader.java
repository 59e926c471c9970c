package dev.kvorum.state.keys;

import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.Invariant;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The keys of an [IndexFile] in order, with those of their revisions that the db still has.
///
/// The keys may be used only after [#next] has returned false: the comparison with the db ends there.
final class IndexFileReader implements KeyIndexLoader.Source {
  private final DiskFile file;
  private final IndexFile.Header header;
  private final LeaseBinding leases;
  private final @Nullable RecordDigest records;
  private final boolean isCompacted;
  /// The revision of a later compaction that this reader has to repeat; -1 for none.
  private final long repeatedCompaction;
  private final IndexLimit limit;
  private final CRC32C checksum = new CRC32C();
  private final CRC32C keyChecksum = new CRC32C();
  private final byte[] block = new byte[IndexFile.BLOCK_BYTES + Integer.BYTES];
  private int at;
  private int filled;
  private long position = IndexFile.BODY_AT;
  private long bytesLeft;
  private long keysRead;
  private long digest;
  private long lastRevision;
  private byte[] key = new byte[0];
  private @Nullable KeyEntry entry;

  /// @param records of the db, up to the file's revision; null when the stamp has shown that the file is of this db
  /// @param isCompacted whether the db may have lost revisions since the file was written
  /// @param compactRevision of the db's last finished compaction
  IndexFileReader(
      DiskFile file,
      IndexFile.Header header,
      LeaseBinding leases,
      @Nullable RecordDigest records,
      boolean isCompacted,
      long compactRevision,
      IndexLimit limit) {
    this.file = file;
    this.header = header;
    this.leases = leases;
    this.records = records;
    this.isCompacted = isCompacted;
    this.repeatedCompaction = records == null && compactRevision > header.compactRevision() ? compactRevision : -1;
    this.limit = limit;
    this.bytesLeft = header.bodyBytes();
  }

  /// @throws CorruptionException when the file is damaged, or differs from the db
  @Override
  public boolean next() throws IOException {
    while (keysRead < header.keyCount()) {
      readKey();
      keysRead++;
      entry = readRevisions();
      if (entry != null) {
        lastRevision = Math.max(lastRevision, entry.main());
        return true;
      }
    }
    require(bytesLeft == 0 && at == filled, "bytes follow the last key");
    require((int) checksum.getValue() == header.bodyChecksum(), "the header belongs to another body");
    require(records == null || records.sum() == digest, "the keys differ from those of the db");
    return false;
  }

  private void readKey() throws IOException {
    int shared = readNumber(key.length);
    int rest = readNumber(Math.min(bytesLeft + filled - at, Integer.MAX_VALUE / 2 - shared));
    byte[] next = Arrays.copyOf(key, shared + rest);
    for (int i = shared; i < next.length; i++) {
      next[i] = readByte();
    }
    boolean follows =
        rest > 0 && (shared == key.length || Byte.toUnsignedInt(next[shared]) > Byte.toUnsignedInt(key[shared]));
    require(follows || keysRead == 0, "keys are out of order");
    key = next;
  }

  /// Builds the entry by the rules of a scan, so that both ways give the same index.
  ///
  /// @return null when the db has none of the key's revisions
  private @Nullable KeyEntry readRevisions() throws IOException {
    int lease = leases.slotOf(readNumber());
    int last = readNumber(Integer.MAX_VALUE - 1);
    long created = readNumber();
    long version = readNumber();
    int keyHash = records == null ? 0 : RecordDigest.hashKey(keyChecksum, key);
    KeyEntry built = null;
    long main = created;
    boolean followsTombstone = false;
    for (int i = 0; i <= last; i++) {
      long word = readNumber();
      boolean tombstone = (word & 1) != 0;
      main += word >> 1;
      int sub = readNumber(Integer.MAX_VALUE);
      int valueBytes = readNumber(Integer.MAX_VALUE);
      require(main >= 0 && main <= header.revision(), "a revision is out of range");
      require(built == null || Revision.compare(main, sub, built.main(), built.sub()) > 0, "revisions out of order");
      if (followsTombstone) {
        created = main;
        version = 1;
      }
      int slot = i == last ? lease : 0;
      boolean isStored = !tombstone || main >= repeatedCompaction;
      if (main <= repeatedCompaction) {
        built = null; // a compaction keeps only the newest of these revisions
      }
      if (records != null) {
        // The file has no lease for an older revision. Without a compaction, the sum alone checks the newest.
        int storedSlot = isCompacted || i < last ? records.slotOf(main, sub) : slot;
        isStored = storedSlot != RecordDigest.ABSENT;
        require(isStored || isCompacted, "the db lacks a revision");
        slot = i == last ? lease : storedSlot;
        digest += isStored ? RecordDigest.hash(keyHash, main, sub, tombstone, created, version, slot, valueBytes) : 0;
      }
      if (isStored) {
        built = KeyEntry.restored(built, main, sub, created, version, tombstone, slot, valueBytes);
        limit.requireRoomFor(built.logBytes());
      }
      followsTombstone = tombstone;
      version++;
    }
    return built;
  }

  private int readNumber(long max) throws IOException {
    long number = readNumber();
    require(number >= 0 && number <= max, "a number is out of range");
    return (int) number;
  }

  private long readNumber() throws IOException {
    long number = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      byte next = readByte();
      number |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return number;
      }
    }
    throw new CorruptionException(file.path(), position, "a number is too long");
  }

  private byte readByte() throws IOException {
    if (at == filled) {
      readBlock();
    }
    return block[at++];
  }

  private void readBlock() throws IOException {
    require(bytesLeft > 0, "the body ends within a key");
    filled = (int) Math.min(bytesLeft, IndexFile.BLOCK_BYTES);
    ByteBuffer bytes = ByteBuffer.wrap(block, 0, filled + Integer.BYTES);
    file.readFully(bytes, position);
    checksum.update(block, 0, filled);
    require(bytes.getInt(filled) == (int) checksum.getValue(), "a block has a wrong checksum");
    position += filled + Integer.BYTES;
    bytesLeft -= filled;
    at = 0;
  }

  private void require(boolean condition, String otherwise) throws CorruptionException {
    if (!condition) {
      throw new CorruptionException(file.path(), position, otherwise);
    }
  }

  @Override
  public byte[] key() {
    return key;
  }

  @Override
  public KeyEntry entry() {
    if (entry == null) {
      throw Invariant.unreachable("an index file is asked for a key before its first");
    }
    return entry;
  }

  /// The highest main revision of the keys so far; 0 when there were none.
  long lastRevision() {
    return lastRevision;
  }
}

package dev.kvorum.state.keys;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// What an [IndexFile] is verified against: which revisions the db has, and a sum of hashes over everything that the
/// index takes from their records. The sum does not depend on the order, so it compares the db, which is in order of
/// revision, with the file, which is in order of key. It takes 8 bytes a record, and 12 where keys have leases.
final class RecordDigest implements RevisionRun.Target {
  /// What [#slotOf] says of a revision that the db does not have.
  static final int ABSENT = -1;

  private static final int CHUNK_RECORDS = 256;
  private static final int SUB_BITS = Integer.SIZE - 1;

  private final CRC32C keyChecksum = new CRC32C();
  private final List<Chunk> chunks = new ArrayList<>();
  private long[] firstMains = new long[0];
  private long sum;
  private long heapBytes;

  /// Consecutive records. A revision is one number: its distance from `firstMain`, then its sub.
  private static final class Chunk {
    final long firstMain;
    final long[] revisions = new long[CHUNK_RECORDS];
    int @Nullable [] slots;
    int size;

    Chunk(long firstMain) {
      this.firstMain = firstMain;
    }

    boolean reaches(long main) {
      return main - firstMain <= Integer.MAX_VALUE;
    }

    long pack(long main, int sub) {
      return (main - firstMain) << SUB_BITS | sub;
    }
  }

  @Override
  public void add(StoredKv kv, long main, int sub, boolean tombstone, int slot) {
    int keyHash = hashKey(keyChecksum, kv.keyArray());
    sum += hash(keyHash, main, sub, tombstone, kv.createRevision(), kv.version(), slot, kv.valueLength());
    if (chunks.isEmpty() || chunks.getLast().size == CHUNK_RECORDS || !chunks.getLast().reaches(main)) {
      chunks.add(new Chunk(main));
      heapBytes += CHUNK_RECORDS * Long.BYTES;
    }
    Chunk chunk = chunks.getLast();
    if (slot != 0) {
      if (chunk.slots == null) {
        chunk.slots = new int[CHUNK_RECORDS];
        heapBytes += CHUNK_RECORDS * Integer.BYTES;
      }
      chunk.slots[chunk.size] = slot;
    }
    chunk.revisions[chunk.size++] = chunk.pack(main, sub);
  }

  /// The digest of all `parts`, which are in order of revision. Only such a digest answers [#slotOf].
  static RecordDigest join(List<RecordDigest> parts) {
    RecordDigest whole = new RecordDigest();
    for (RecordDigest part : parts) {
      whole.chunks.addAll(part.chunks);
      whole.sum += part.sum;
      whole.heapBytes += part.heapBytes;
    }
    whole.firstMains = new long[whole.chunks.size()];
    Arrays.setAll(whole.firstMains, i -> whole.chunks.get(i).firstMain);
    return whole;
  }

  @Override
  public long heapBytes() {
    return heapBytes;
  }

  long sum() {
    return sum;
  }

  /// The slot of the lease that the record of a revision names: 0 for none, [#ABSENT] when there is no such record.
  int slotOf(long main, int sub) {
    int low = 0;
    int high = firstMains.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (firstMains[middle] < main || (firstMains[middle] == main && chunks.get(middle).revisions[0] <= sub)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    if (low == 0 || !chunks.get(low - 1).reaches(main)) {
      return ABSENT;
    }
    Chunk chunk = chunks.get(low - 1);
    int at = Arrays.binarySearch(chunk.revisions, 0, chunk.size, chunk.pack(main, sub));
    if (at < 0) {
      return ABSENT;
    }
    return chunk.slots == null ? 0 : chunk.slots[at];
  }

  /// @param scratch is reset and used
  static int hashKey(CRC32C scratch, byte[] key) {
    scratch.reset();
    scratch.update(key, 0, key.length);
    return (int) scratch.getValue();
  }

  /// One record's term of the sum. The record of a deletion holds only its key.
  static long hash(
      int keyHash, long main, int sub, boolean tombstone, long created, long version, int slot, int valueBytes) {
    long hash = mix(mix(0, main), (long) keyHash << Integer.SIZE | sub);
    return tombstone ? hash : mix(mix(mix(hash, created), version), (long) valueBytes << Integer.SIZE | slot);
  }

  /// A 64-bit hash of an earlier hash and one more number.
  static long mix(long hash, long number) {
    long mixed = (hash + number + 1) * 0x9e3779b97f4a7c15L;
    mixed = (mixed ^ mixed >>> 32) * 0xd6e8feb86659fd93L;
    return mixed ^ mixed >>> 32;
  }
}

package dev.kvorum.state.keys;

import dev.kvorum.env.Bytes;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.backend.RevisionKey;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The newest revision of each key from `start` on, as far as the keys fit into a given memory. When they take too
/// much, the slice gives up its upper half, and ignores those keys from then on.
///
/// In its entries, the version counts the key's records, and all leases have the slot 1.
final class KeySlice implements RevisionRun.Target {
  private final byte[] start;
  private final long bytesMax;
  private final KeyIndex index = new KeyIndex();
  private byte @Nullable [] end;
  private long lastRevision;

  private KeySlice(byte[] start, long bytesMax) {
    this.start = start;
    this.bytesMax = bytesMax;
  }

  /// Reads the records up to `revision`.
  static KeySlice read(Backend backend, byte[] start, long revision, long bytesMax) throws IOException {
    KeySlice slice = new KeySlice(start, bytesMax);
    byte[] to = revision == Long.MAX_VALUE ? null : RevisionKey.encode(revision + 1, 0);
    RevisionRun run = new RevisionRun(backend, LeaseBinding.NONE, new byte[0], to);
    run.readInto(slice, Long.MAX_VALUE);
    slice.lastRevision = run.last();
    return slice;
  }

  @Override
  public void add(StoredKv kv, long main, int sub, boolean tombstone, int ignoredSlot) {
    byte[] key = kv.keyArray();
    if (covers(key)) {
      index.edit(key, old -> newest(old, kv, main, sub, tombstone));
      if (index.leafBytes() > bytesMax && index.keyCount() > 1) {
        dropUpperHalf();
      }
    }
  }

  private static KeyEntry newest(@Nullable KeyEntry old, StoredKv kv, long main, int sub, boolean tombstone) {
    long records = old == null ? 1 : Math.abs(old.version()) + 1;
    return tombstone
        ? new KeyEntry(main, sub, main, -records, null, 0, 0, 0)
        : new KeyEntry(main, sub, main, records, null, 0, kv.lease() == 0 ? 0 : 1, kv.valueLength());
  }

  @Override
  public long heapBytes() {
    return index.leafBytes();
  }

  boolean covers(byte[] key) {
    return Arrays.compareUnsigned(key, start) >= 0 && (end == null || Arrays.compareUnsigned(key, end) < 0);
  }

  private void dropUpperHalf() {
    IndexView.Walk walk = walk();
    for (int i = 0; i <= index.keyCount() / 2; i++) {
      walk.next();
    }
    byte[] middle = walk.key();
    end = middle;
    index.remove(KeyRange.from(Bytes.wrap(middle)));
  }

  IndexView view() {
    return index.peek();
  }

  IndexView.Walk walk() {
    return view().walk(KeyRange.from(Bytes.EMPTY));
  }

  /// Where the next slice starts. Null if this slice has the last key.
  byte @Nullable [] end() {
    return end;
  }

  /// Of all records that were read, also those of other slices; 0 without records.
  long lastRevision() {
    return lastRevision;
  }
}

package dev.kvorum.state.keys;

import dev.kvorum.env.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// An index of the keys from `start` on, as far as they fit into a given memory. When the index grows too large, the
/// slice gives up its upper half, and ignores those keys from then on.
final class KeySlice {
  private final byte[] start;
  private final long bytesMax;
  private final KeyIndex index = new KeyIndex();
  private byte @Nullable [] end;

  KeySlice(byte[] start, long bytesMax) {
    this.start = start;
    this.bytesMax = bytesMax;
  }

  /// The records must come in the order of their revisions. All leases get the slot 1.
  void add(StoredKv kv, long main, int sub, boolean tombstone) {
    byte[] key = kv.keyArray();
    if (Arrays.compareUnsigned(key, start) >= 0 && (end == null || Arrays.compareUnsigned(key, end) < 0)) {
      index.restore(kv, main, sub, tombstone, tombstone || kv.lease() == 0 ? 0 : 1);
      if (index.leafBytes() > bytesMax && index.keyCount() > 1) {
        dropUpperHalf();
      }
    }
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

  IndexView.Walk walk() {
    return index.peek().walk(KeyRange.from(Bytes.EMPTY));
  }

  /// Where the next slice starts. Null if this slice has the last key.
  byte @Nullable [] end() {
    return end;
  }
}

package dev.kvorum.state.keys;

/// The older revisions of one key, oldest first, shared by all the [KeyEntry]s that key has had since its last
/// compaction.
///
/// A key's history is a line, never a tree: each new entry adds one revision behind those its predecessor knew. So one
/// log serves them all; each entry knows how many slots are its own, and the writer (the apply loop) only ever writes
/// a slot that no published entry covers. That makes a put into a key with 100,000 revisions cost what any put costs.
///
/// `baseCreated` and `baseVersion` are those of the revision in slot 0, whose generation may have lost its beginning to
/// compaction; later generations begin inside the log and are counted from there.
abstract sealed class RevisionLog permits RevisionArray, RevisionChunks {
  final long baseCreated;
  final long baseVersion;

  RevisionLog(long baseCreated, long baseVersion) {
    this.baseCreated = baseCreated;
    this.baseVersion = baseVersion;
  }

  /// This log with one more revision in slot `count`, or a larger log when it is full.
  abstract RevisionLog append(int count, long main, int sub, boolean tombstone, int bytes);

  /// The slots from `from` on as a log of their own, which takes this one's place for all later appends.
  ///
  /// @param count the slots in use
  abstract RevisionLog slice(int from, int count, long created, long version);

  abstract long main(int slot);

  abstract int sub(int slot);

  abstract int valueBytes(int slot);

  abstract boolean isTombstone(int slot);

  /// Bytes on the heap, as a compressed-pointer JVM lays them out. For the writer.
  abstract long heapBytes();

  /// The last of the first `count` slots whose main is at most `main`; -1 when there is none.
  final int lastAtOrBelow(long main, int count) {
    if (count > 0 && main(count - 1) <= main) {
      return count - 1;
    }
    int low = 0;
    int high = count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (main(middle) <= main) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  /// The slot where the generation that `slot` belongs to begins.
  final int generationStart(int slot) {
    int start = slot;
    while (start > 0 && !isTombstone(start - 1)) {
      start--;
    }
    return start;
  }
}

package dev.kvorum.state.keys;

import static dev.kvorum.state.keys.RevisionArray.SLOTS_MAX;

import java.util.Arrays;

/// A long [RevisionLog]. Its growth and its compaction copy only the references to its chunks, so the history of one
/// key may fill the memory for keys.
final class RevisionChunks extends RevisionLog {
  private static final int OBJECT_BYTES = 48;

  /// Null from the first chunk that is not in use.
  private final RevisionArray[] chunks;

  /// The slots at the beginning of the first chunk that a compaction has dropped.
  private final int dropped;

  private long chunkBytes;

  RevisionChunks(RevisionArray full) {
    this(full.baseCreated, full.baseVersion, new RevisionArray[] {full}, 0);
  }

  private RevisionChunks(long baseCreated, long baseVersion, RevisionArray[] chunks, int dropped) {
    super(baseCreated, baseVersion);
    this.chunks = chunks;
    this.dropped = dropped;
    for (int i = 0; i < chunks.length && chunks[i] != null; i++) {
      chunkBytes += chunks[i].heapBytes();
    }
  }

  @Override
  RevisionLog append(int count, long main, int sub, boolean tombstone, int bytes) {
    int number = numberOf(count);
    if (number == chunks.length) {
      RevisionArray[] more = Arrays.copyOf(chunks, number + (number >> 1) + 1);
      return new RevisionChunks(baseCreated, baseVersion, more, dropped).append(count, main, sub, tombstone, bytes);
    }
    if (placeOf(count) == 0) {
      chunks[number] = new RevisionArray(0, 0, SLOTS_MAX);
    } else {
      chunkBytes -= chunks[number].heapBytes();
    }
    chunks[number].set(placeOf(count), main, sub, tombstone, bytes);
    chunkBytes += chunks[number].heapBytes();
    return this;
  }

  @Override
  RevisionLog slice(int from, int count, long created, long version) {
    if (count - from < SLOTS_MAX) {
      return RevisionArray.copyOf(this, from, count, created, version);
    }
    RevisionArray[] left = Arrays.copyOfRange(chunks, numberOf(from), numberOf(count - 1) + 1);
    return new RevisionChunks(created, version, left, placeOf(from));
  }

  private int numberOf(int slot) {
    return (dropped + slot) / SLOTS_MAX;
  }

  private int placeOf(int slot) {
    return (dropped + slot) % SLOTS_MAX;
  }

  @Override
  long main(int slot) {
    return chunks[numberOf(slot)].main(placeOf(slot));
  }

  @Override
  int sub(int slot) {
    return chunks[numberOf(slot)].sub(placeOf(slot));
  }

  @Override
  int valueBytes(int slot) {
    return chunks[numberOf(slot)].valueBytes(placeOf(slot));
  }

  @Override
  boolean isTombstone(int slot) {
    return chunks[numberOf(slot)].isTombstone(placeOf(slot));
  }

  @Override
  long heapBytes() {
    return OBJECT_BYTES + Node.arrayBytes(4L * chunks.length) + chunkBytes;
  }
}

package dev.kvorum.backup.ship;

import dev.kvorum.backup.format.LogRecord;
import dev.kvorum.backup.format.Position;
import dev.kvorum.backup.restore.HistoryEnd;
import dev.kvorum.env.Invariant;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.keys.Changes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The applied entries that may not be in the store yet, encoded as in a segment. When it is full, it drops the
/// oldest. Owned by the apply loop.
final class LogBuffer {
  private static final int CHUNK_BYTES_MAX = 128 << 10;
  private static final int CHUNKS_MIN = 16;

  /// Under heavy load, entries that waited for the interval would be copied by several garbage collections.
  private static final long FILLING_BYTES_MAX = 2 << 20;

  private final long bytesMax;
  private final LongSupplier memoryBytes;
  private final ArrayDeque<Chunk> chunks = new ArrayDeque<>();
  private long heldBytes;

  /// Views that are in use refer to the entries up to this one.
  private long viewedIndex;

  /// The chunks that were dropped, but are still in memory because of such a view.
  private long droppedViewedBytes;

  private long afterIndex;
  private long lastIndex;

  /// The position of the database, before a request was applied to it.
  private final Position start;

  private @Nullable Entry lastRequest;
  private long revision;

  private static final class Chunk {
    final ByteBuffer records;
    long lastIndex;

    Chunk(int capacity) {
      this.records = ByteBuffer.allocate(capacity);
    }
  }

  /// @param memoryBytes the limit for the buffer and its views together; it may change
  /// @param index the entry before the first one that will be added
  /// @param start may be later, because a member applies the entries in its database again
  LogBuffer(long bytesMax, LongSupplier memoryBytes, long index, Position start) {
    this.memoryBytes = memoryBytes;
    this.bytesMax = bytesMax;
    this.afterIndex = index;
    this.lastIndex = index;
    this.start = start;
  }

  void add(Entry entry, long timeMillis, boolean isLate, long revisionAfter, Changes changes) {
    Invariant.check(entry.index() == lastIndex + 1, "the backup has missed an entry");
    boolean isNew = entry.index() > start.index();
    Chunk chunk = roomFor(LogRecord.sizeOf(entry));
    long known = isNew ? revisionAfter : LogRecord.UNKNOWN;
    LogRecord.put(chunk.records, entry, timeMillis, isLate, known, LogRecord.hashOf(changes));
    lastIndex = entry.index();
    chunk.lastIndex = lastIndex;
    if (isNew && entry.type() == EntryType.NORMAL && !entry.data().isEmpty()) {
      lastRequest = entry;
      revision = revisionAfter;
    }
  }

  private Chunk roomFor(int bytes) {
    if (chunks.isEmpty() || chunks.getLast().records.remaining() < bytes) {
      int usual = (int) Math.min(CHUNK_BYTES_MAX, bytesMax / CHUNKS_MIN);
      int capacity = bytes > usual / 4 ? bytes : usual;
      while (!chunks.isEmpty() && !hasRoomFor(capacity)) {
        dropOldest();
      }
      chunks.add(new Chunk(capacity));
      heldBytes += capacity;
    }
    return chunks.getLast();
  }

  private boolean hasRoomFor(int bytes) {
    return heldBytes + bytes <= Math.min(bytesMax, memoryBytes.getAsLong() - droppedViewedBytes);
  }

  /// The store has the log up to `index`. That entry stays, so that a takeover can recognize it.
  void release(long index) {
    while (chunks.size() > 1 && chunks.getFirst().lastIndex < index) {
      dropOldest();
    }
  }

  private void dropOldest() {
    Chunk oldest = chunks.remove();
    heldBytes -= oldest.records.capacity();
    if (afterIndex < viewedIndex) {
      droppedViewedBytes += oldest.records.capacity();
    }
    afterIndex = oldest.lastIndex;
  }

  long heldBytes() {
    return heldBytes;
  }

  /// Whether the entries should not wait for the end of the interval.
  boolean isFilling() {
    long limit = Math.min(bytesMax, memoryBytes.getAsLong());
    return heldBytes > Math.min(limit / 4, FILLING_BYTES_MAX) && chunks.size() > 1;
  }

  /// The last request that was applied. The entries after it change nothing that a restore keeps.
  Position end(long nowMillis) {
    if (lastRequest == null) {
      return start.at(nowMillis);
    }
    try {
      long requestId = RequestCodec.decode(lastRequest.data().array()).header().id();
      return new Position(lastRequest.index(), requestId, revision, nowMillis);
    } catch (IOException e) {
      throw Invariant.unreachable("an applied entry does not decode: " + e.getMessage());
    }
  }

  /// No view is in use any more.
  void viewsEnded() {
    viewedIndex = 0;
    droppedViewedBytes = 0;
  }

  /// The view keeps its entries in memory until [#viewsEnded].
  BufferedLog view(long nowMillis) {
    viewedIndex = lastIndex;
    List<ByteBuffer> records = chunks.stream().map(chunk -> chunk.records.duplicate().flip()).toList();
    return new BufferedLog(records, afterIndex, lastIndex, end(nowMillis), !HistoryEnd.hasKeys(start.revision()));
  }
}

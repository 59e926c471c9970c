package dev.kvorum.backup.ship;

import dev.kvorum.backup.format.LogRecord;
import dev.kvorum.backup.format.Position;
import dev.kvorum.env.Invariant;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// An immutable view of a [LogBuffer], which holds the entries after `afterIndex` up to `lastIndex`.
///
/// @param end see [LogBuffer#end]
/// @param beganEmpty whether the member has applied all writes since its start, to a state without keys
record BufferedLog(List<ByteBuffer> chunks, long afterIndex, long lastIndex, Position end, boolean beganEmpty) {
  /// What this log says about a position in the store.
  enum Relation {
    CONTAINS,
    CONTRADICTS,
    UNKNOWN
  }

  /// The records for one segment.
  record Cut(List<ByteBuffer> records, Position end) {}

  /// The member must have applied all entries that were committed when `stored` was read.
  Relation relationTo(Position stored) throws IOException {
    if (stored.index() > lastIndex || stored.revision() > end.revision()) {
      return Relation.CONTRADICTS;
    }
    for (ByteBuffer chunk : chunks) {
      for (ByteBuffer rest = chunk.duplicate(); rest.hasRemaining(); ) {
        LogRecord record = LogRecord.next(rest);
        if (record.index() == stored.index() && stored.requestId() != 0) {
          return record.isRequest() && record.position().matches(stored) ? Relation.CONTAINS : Relation.CONTRADICTS;
        }
      }
    }
    return Relation.UNKNOWN;
  }

  /// The records after `index`, up to [#end] or to the first request that reaches `bytesMax`.
  Cut cut(long index, long bytesMax) throws IOException {
    List<ByteBuffer> records = new ArrayList<>();
    long bytes = 0;
    int first = 0;
    while (first + 1 < chunks.size() && beginsAtOrBefore(chunks.get(first + 1), index)) {
      first++;
    }
    for (ByteBuffer chunk : chunks.subList(first, chunks.size())) {
      int from = 0;
      for (ByteBuffer rest = chunk.duplicate(); rest.hasRemaining(); ) {
        LogRecord record = LogRecord.next(rest);
        if (record.index() <= index) {
          from = rest.position();
          continue;
        }
        bytes += record.bytes().limit();
        boolean isLast = record.index() == end.index();
        if (isLast || (bytes >= bytesMax && record.isRequest() && record.revision() != LogRecord.UNKNOWN)) {
          records.add(chunk.slice(from, rest.position() - from));
          return new Cut(records, isLast ? end : record.position());
        }
      }
      records.add(chunk.slice(from, chunk.limit() - from));
    }
    throw Invariant.unreachable("the buffer lacks its last request");
  }

  private static boolean beginsAtOrBefore(ByteBuffer chunk, long index) throws IOException {
    return chunk.hasRemaining() && LogRecord.next(chunk.duplicate()).index() <= index;
  }
}

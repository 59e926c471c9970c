package dev.kvorum.wal;

import dev.kvorum.api.WireFormatException;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntrySize;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads synced entries in order from a log that is being written. It holds no file open between two calls. Used by
/// one thread at a time.
public final class WalCursor {
  private static final int POSITIONS_MAX = 1_024;

  private final Disk disk;
  private final Path directory;
  private final Supplier<SyncedExtent> synced;
  private final LongUnaryOperator terms;

  /// Where the recent calls ended, by the index of the next entry. A call that repeats entries begins at one of these,
  /// and not at the start of a segment.
  private final NavigableMap<Long, Position> positions = new TreeMap<>();

  /// @param crc the running checksum at `offset`
  private record Position(long sequence, long offset, int crc) {}

  /// @param synced [Wal#syncedExtent]
  /// @param terms the term of each index, which tells an entry from one that was overwritten
  public WalCursor(Disk disk, Path directory, Supplier<SyncedExtent> synced, LongUnaryOperator terms) {
    this.disk = disk;
    this.directory = directory;
    this.synced = synced;
    this.terms = terms;
  }

  /// The first of the entries `[low, high)`: at least one, then as many of its segment as fit `bytesMax` (etcd's
  /// encoded size).
  ///
  /// @throws IOException if the first entry is purged, or a record is damaged
  public List<Entry> read(long low, long high, long bytesMax) throws IOException {
    SyncedExtent end = synced.get();
    List<SegmentName> segments = SegmentName.list(disk, directory);
    Position start = findStart(segments, low);
    for (SegmentName name : segments) {
      if (name.sequence() < start.sequence() || name.sequence() > end.lastSequence()) {
        continue;
      }
      try (DiskFile file = disk.open(directory.resolve(name.file()), Disk.OpenMode.READ)) {
        long size = name.sequence() == end.lastSequence() ? Math.min(end.lastBytes(), file.size()) : file.size();
        RecordReader records = new RecordReader(List.of(file));
        records.resume(file, 0, size);
        if (name.sequence() == start.sequence() && start.offset() > 0) {
          records.skipTo(start.offset(), start.crc());
        }
        List<Entry> entries = readSegment(records, name, low, high, bytesMax);
        if (!entries.isEmpty()) {
          return entries;
        }
      }
    }
    throw missing(low);
  }

  /// The last known position before entry `index`.
  private Position findStart(List<SegmentName> segments, long index) throws WalException {
    int first = SegmentName.lastBeginningBy(segments, index);
    if (first < 0) {
      throw missing(index);
    }
    long sequence = segments.get(first).sequence();
    Map.Entry<Long, Position> known = positions.floorEntry(index);
    if (known != null && known.getValue().sequence() >= sequence) {
      return known.getValue();
    }
    return new Position(sequence, 0, 0);
  }

  /// @return no entry if the rest of the segment lacks entry `low`
  private List<Entry> readSegment(RecordReader records, SegmentName name, long low, long high, long bytesMax)
      throws IOException {
    List<Entry> entries = new ArrayList<>();
    Position end = null;
    long bytes = 0;
    for (long index = low; index < high; index++) {
      Entry entry = find(records, index);
      bytes += entry == null ? 0 : EntrySize.encoded(entry);
      if (entry == null || (bytes > bytesMax && index > low)) {
        break;
      }
      entries.add(entry);
      end = new Position(name.sequence(), records.validOffset(), records.crc());
    }
    if (end != null) {
      positions.put(low + entries.size(), end);
    }
    if (positions.size() > POSITIONS_MAX) {
      positions.pollFirstEntry();
    }
    return entries;
  }

  private @Nullable Entry find(RecordReader records, long index) throws IOException {
    while (records.next() == RecordReader.Outcome.RECORD) {
      Entry entry = records.type() == RecordType.ENTRY ? decode(records) : null;
      if (entry != null && entry.index() == index && entry.term() == terms.applyAsLong(index)) {
        return entry;
      }
    }
    return null;
  }

  private static Entry decode(RecordReader records) throws IOException {
    try {
      return RaftCodec.decodeEntry(records.data());
    } catch (WireFormatException e) {
      throw records.corrupt("wal: malformed entry: " + e.getMessage());
    }
  }

  private static WalException missing(long index) {
    return new WalException(WalException.Reason.FILE_NOT_FOUND, "wal: entry " + index + " not found");
  }
}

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
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads synced entries in order from a log that is being written. It holds no file open between two calls. Used by
/// one thread at a time, and not again after a failure.
public final class WalCursor {
  private final Disk disk;
  private final Path directory;
  private final Supplier<SyncedExtent> synced;
  private final LongUnaryOperator terms;
  private SegmentName segment = new SegmentName(0, 0);
  private @Nullable RecordReader reader;
  private long offset;

  /// The entry that a call can begin with, without a search; 0 before the first call.
  private long nextIndex;

  /// That entry, if the last call has read it and had no room for it.
  private @Nullable Entry surplus;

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
    if (low != nextIndex) {
      moveTo(findLast(name -> name.index() <= low, low));
      reader = null;
      surplus = null;
      nextIndex = low;
    }
    SyncedExtent end = synced.get();
    while (true) {
      boolean isLast = segment.sequence() >= end.lastSequence();
      try (DiskFile file = disk.open(directory.resolve(segment.file()), Disk.OpenMode.READ)) {
        RecordReader records = reader == null ? new RecordReader(List.of(file)) : reader;
        reader = records;
        records.resume(file, offset, isLast ? Math.min(end.lastBytes(), file.size()) : file.size());
        List<Entry> entries = readSegment(records, high, bytesMax);
        if (!entries.isEmpty()) {
          return entries;
        }
      }
      if (isLast) {
        throw missing(low);
      }
      long following = segment.sequence() + 1;
      moveTo(findLast(name -> name.sequence() == following, low));
    }
  }

  private SegmentName findLast(Predicate<SegmentName> test, long index) throws IOException {
    return SegmentName.list(disk, directory).reversed().stream()
        .filter(test)
        .findFirst()
        .orElseThrow(() -> missing(index));
  }

  private void moveTo(SegmentName name) {
    segment = name;
    offset = 0;
  }

  /// @return no entry if the segment has ended
  private List<Entry> readSegment(RecordReader records, long high, long bytesMax) throws IOException {
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    while (nextIndex < high) {
      Entry entry = surplus == null ? findNext(records) : surplus;
      surplus = null;
      if (entry == null) {
        break;
      }
      bytes += EntrySize.encoded(entry);
      if (bytes > bytesMax && !entries.isEmpty()) {
        surplus = entry;
        break;
      }
      entries.add(entry);
      nextIndex++;
    }
    offset = records.validOffset();
    return entries;
  }

  private @Nullable Entry findNext(RecordReader records) throws IOException {
    while (records.next() == RecordReader.Outcome.RECORD) {
      Entry entry = records.type() == RecordType.ENTRY ? decode(records) : null;
      if (entry != null && entry.index() == nextIndex && entry.term() == terms.applyAsLong(nextIndex)) {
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

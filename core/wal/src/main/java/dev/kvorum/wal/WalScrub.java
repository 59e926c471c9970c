package dev.kvorum.wal;

import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.DeviceView;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.ReadableFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One pass over a log that is being written. It checks the synced records of the segments that a start needs, as the
/// device holds them. It holds no file open between two steps. Used by one thread at a time.
public final class WalScrub {
  private final Disk disk;
  private final Path directory;
  private final Supplier<SyncedExtent> synced;
  private final SyncedExtent end;
  private final ArrayDeque<SegmentName> segments;
  private @Nullable Replay replay;

  /// Where the next step begins in the first of `segments`.
  private long offset;

  /// @param synced [Wal#syncedExtent]
  /// @throws CorruptionException if a segment that the log needs is missing
  public WalScrub(Disk disk, Path directory, Supplier<SyncedExtent> synced) throws IOException {
    this.disk = disk;
    this.directory = directory;
    this.synced = synced;
    this.end = synced.get();
    this.segments = new ArrayDeque<>(SegmentName.list(disk, directory));
    segments.removeIf(name -> name.sequence() < end.firstSequence() || name.sequence() > end.lastSequence());
    requireNeededSegments();
  }

  private void requireNeededSegments() throws CorruptionException {
    long first = synced.get().firstSequence(); // after the listing, because a purge may run meanwhile
    if (segments.stream().filter(name -> name.sequence() >= first).count() <= end.lastSequence() - first) {
      throw new CorruptionException(directory, 0, "wal: a segment is missing");
    }
  }

  public boolean isDone() {
    return segments.isEmpty();
  }

  /// Checks records until it has read `bytesMax` bytes or a segment ends. Returns the bytes read.
  ///
  /// @throws CorruptionException if a record is damaged or unreadable
  public long step(int bytesMax) throws IOException {
    SegmentName name = segments.getFirst();
    try (DiskFile file = disk.open(directory.resolve(name.file()), Disk.OpenMode.READ)) {
      return check(new DeviceView(file), name.sequence() == end.lastSequence(), bytesMax);
    } catch (IOException e) {
      if (name.sequence() >= synced.get().firstSequence()) {
        throw e;
      }
      replay = null; // a snapshot has made the segment obsolete during this pass
      endSegment();
      return 0;
    }
  }

  private long check(ReadableFile file, boolean isLast, int bytesMax) throws IOException {
    Replay records = replay == null ? Replay.snapshotsOf(List.of(file)) : replay;
    replay = records;
    RecordReader reader = records.reader();
    long from = offset;
    reader.resume(file, from, isLast ? Math.min(end.lastBytes(), file.size()) : file.size());
    RecordReader.Outcome outcome = records.runTo(from + bytesMax);
    offset = reader.validOffset();
    if (outcome != RecordReader.Outcome.RECORD) {
      if (outcome == RecordReader.Outcome.TORN || (isLast && offset < end.lastBytes())) {
        throw reader.corrupt("wal: a synced record is damaged");
      }
      endSegment();
    }
    return reader.validOffset() - from;
  }

  private void endSegment() {
    offset = 0;
    if (segments.removeFirst().sequence() < synced.get().firstSequence()) {
      replay = null; // a start does not follow the checksum chain from an obsolete segment either
    }
  }
}

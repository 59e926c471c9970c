package dev.kvorum.wal;

import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.HardState;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads a log and purges its old segments. It never appends, so any thread may use it beside a running member.
public final class WalReading {
  private WalReading() {}

  /// What a log holds, read without touching it.
  ///
  /// @param entries those after the start, consecutive
  /// @param tornTail whether the last segment ends in a record that was never whole; opening for writing repairs that
  public record Contents(WalMetadata metadata, HardState hardState, List<Entry> entries, boolean tornTail) {}

  /// Reads what follows `start`. Takes no locks, and ends quietly before a torn tail.
  ///
  /// @throws dev.kvorum.env.CorruptionException when anything else is damaged
  /// @throws WalException when the log does not fit `start`
  public static Contents read(Disk disk, Path directory, WalSnapshot start) throws IOException {
    return read(disk, directory, start, 0);
  }

  /// The same in less memory: the normal entries up to `withoutDataTo` come without their data.
  public static Contents read(Disk disk, Path directory, WalSnapshot start, long withoutDataTo) throws IOException {
    List<SegmentName> all = SegmentName.list(disk, directory);
    return SegmentName.read(all, start.index(), segments -> read(disk, directory, start, withoutDataTo, segments));
  }

  private static Contents read(
      Disk disk, Path directory, WalSnapshot start, long withoutDataTo, List<SegmentName> segments) throws IOException {
    List<DiskFile> files = openAll(disk, directory, segments);
    try {
      Replay replay = Replay.entriesAfter(start, withoutDataTo, files);
      boolean torn = replay.run() == RecordReader.Outcome.TORN;
      replay.requireStart();
      return new Contents(replay.metadata(), replay.hardState(), List.copyOf(replay.entries()), torn);
    } finally {
      WalOpening.closeAll(files);
    }
  }

  /// Where a member starts.
  ///
  /// @param snapshot the last of the [#validSnapshots], or [WalSnapshot#EMPTY]
  /// @param ignored why the obsolete segments cannot be read, and which they are; null if all segments are sound
  /// @param entryBytes about the size of the entries after the snapshot
  public record Start(WalSnapshot snapshot, @Nullable String ignored, long entryBytes) {}

  /// Ignores damaged, unreadable and missing segments if they are obsolete: all their entries precede the snapshot.
  ///
  /// The later segments suffice to find the snapshot, because the last valid record of a snapshot counts, and each
  /// segment repeats the commit index at its head.
  ///
  /// @throws CorruptionException when a segment that the start needs is damaged
  public static Start findStart(Disk disk, Path directory) throws IOException {
    List<SegmentName> all = SegmentName.list(disk, directory);
    IOException failure = null;
    int first = 0;
    do {
      Snapshots found;
      try {
        found = readSnapshots(disk, directory, all.subList(first, all.size()));
      } catch (IOException e) {
        failure = e;
        first = Math.max(first + 1, indexOfDamaged(all, directory, e)); // its predecessor may be the cause
        continue;
      }
      List<WalSnapshot> marks = found.valid();
      WalSnapshot start = marks.isEmpty() ? WalSnapshot.EMPTY : marks.getLast();
      if (failure == null) {
        return new Start(start, null, found.entryBytes());
      }
      if (marks.isEmpty() || Long.compareUnsigned(all.get(first).index(), start.index()) > 0) {
        break;
      }
      String ignored = failure.getMessage() + "; the files before " + all.get(first).file() + " are obsolete";
      return new Start(start, ignored, found.entryBytes());
    } while (first < all.size());
    throw failure;
  }

  /// -1 if the failure names no segment.
  private static int indexOfDamaged(List<SegmentName> all, Path directory, IOException failure) {
    return failure instanceof CorruptionException damage
        ? all.stream().map(name -> directory.resolve(name.file())).toList().indexOf(damage.file())
        : -1;
  }

  /// The recorded snapshots that the log knew to be committed, in file order: start from the last one. A member that
  /// crashed between recording a snapshot and learning of its commit ignores it.
  ///
  /// [WalSnapshot#EMPTY] is the first of them until the segment that says so is purged.
  public static List<WalSnapshot> validSnapshots(Disk disk, Path directory) throws IOException {
    return readSnapshots(disk, directory, SegmentName.list(disk, directory)).valid();
  }

  private record Snapshots(List<WalSnapshot> valid, long entryBytes) {}

  private static Snapshots readSnapshots(Disk disk, Path directory, List<SegmentName> segments) throws IOException {
    List<DiskFile> files = openAll(disk, directory, segments);
    if (files.isEmpty()) {
      return new Snapshots(List.of(), 0);
    }
    try {
      Replay replay = Replay.snapshotsOf(files);
      replay.run();
      return new Snapshots(replay.committedSnapshots(), replay.entryBytes());
    } finally {
      WalOpening.closeAll(files);
    }
  }

  private static List<DiskFile> openAll(Disk disk, Path directory, List<SegmentName> names) throws IOException {
    List<DiskFile> files = new ArrayList<>();
    try {
      for (SegmentName name : names) {
        files.add(disk.open(directory.resolve(name.file()), Disk.OpenMode.READ));
      }
      return files;
    } catch (Throwable e) {
      WalOpening.closeAll(files);
      throw e;
    }
  }

  /// Whether a member has locked the newest segment. False also when the log cannot be opened, which a start reports.
  public static boolean isLocked(Disk disk, Path directory) throws IOException {
    try {
      List<SegmentName> names = SegmentName.list(disk, directory);
      if (names.isEmpty()) {
        return false;
      }
      try (DiskFile newest = disk.open(directory.resolve(names.getLast().file()), Disk.OpenMode.WRITE)) {
        return !newest.tryRecordLock();
      }
    } catch (FileSystemException absentOrUnusable) {
      return false;
    }
  }

  /// Removes the oldest segments while more than `walsMax` (0: keeps all) exist, up to the first locked one.
  ///
  /// @return the names removed
  public static List<String> purge(Disk disk, Path directory, int walsMax) throws IOException {
    return purge(disk, directory, walsMax, Long.MAX_VALUE, 0);
  }

  /// The same, but the segments with the entries from `wantedIndex` on stay while they are at most `wantedWalsMax`.
  public static List<String> purge(Disk disk, Path directory, int walsMax, long wantedIndex, long wantedWalsMax)
      throws IOException {
    List<String> removed = new ArrayList<>();
    List<SegmentName> names = SegmentName.list(disk, directory);
    int surplus = walsMax == 0 ? 0 : names.size() - walsMax;
    for (int i = 0; i < surplus; i++) {
      if (names.get(i + 1).index() > wantedIndex && names.size() - i <= wantedWalsMax) {
        break;
      }
      Path path = directory.resolve(names.get(i).file());
      try (DiskFile file = disk.open(path, Disk.OpenMode.WRITE)) {
        if (!file.tryRecordLock()) {
          break;
        }
        disk.delete(path);
        removed.add(names.get(i).file());
      } catch (NoSuchFileException goneAlready) {
        continue;
      }
    }
    return removed;
  }
}

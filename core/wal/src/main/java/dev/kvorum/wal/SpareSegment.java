package dev.kvorum.wal;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;

/// The next segment's file, made by a worker while the log loop still fills this one.
///
/// Shared by two threads through one reference: a worker turns `EMPTY` into a file, the log loop takes the file. If the
/// loop needs one before it is ready, it makes one for itself under another name and does not wait.
final class SpareSegment {
  /// A locked file with reserved blocks, at `path` until it is renamed.
  record Spare(Path path, DiskFile file) implements Slot {}

  private sealed interface Slot permits Spare, Mark {}

  private enum Mark implements Slot {
    EMPTY,
    PREPARING,
    CLOSED
  }

  private final Disk disk;
  private final Path directory;
  private final WalOptions options;
  private final AtomicReference<Slot> slot = new AtomicReference<>(Mark.EMPTY);

  /// Written only in the state `PREPARING`. Names alternate, because the last spare may not have been renamed yet.
  private int prepared;

  SpareSegment(Disk disk, Path directory, WalOptions options) {
    this.disk = disk;
    this.directory = directory;
    this.options = options;
  }

  boolean isWanted() {
    return slot.get() == Mark.EMPTY;
  }

  /// On a worker.
  void prepare() throws IOException {
    if (!slot.compareAndSet(Mark.EMPTY, Mark.PREPARING)) {
      return;
    }
    Slot made = Mark.EMPTY;
    try {
      made = make(prepared++ % 2 + ".tmp");
    } finally {
      if (!slot.compareAndSet(Mark.PREPARING, made) && made instanceof Spare late) {
        discard(late);
      }
    }
  }

  /// On the log loop.
  Spare take() throws IOException {
    Slot found = slot.get();
    if (found instanceof Spare spare && slot.compareAndSet(spare, Mark.EMPTY)) {
      return spare;
    }
    return make("2.tmp");
  }

  /// On the log loop. A worker still preparing cleans up behind itself.
  void close() throws IOException {
    if (slot.getAndSet(Mark.CLOSED) instanceof Spare spare) {
      discard(spare);
    }
  }

  private void discard(Spare spare) throws IOException {
    spare.file().close();
    disk.delete(spare.path());
  }

  private Spare make(String name) throws IOException {
    Path path = directory.resolve(name);
    disk.delete(path);
    DiskFile file = disk.open(path, Disk.OpenMode.CREATE_NEW);
    boolean made = false;
    try {
      Segment.lock(file);
      file.allocate(options.segmentBytes());
      made = true;
      return new Spare(path, file);
    } finally {
      if (!made) {
        file.close();
        disk.delete(path);
      }
    }
  }

  /// Removes the spare files that a crash left behind. They are not in use, because the caller has locked the last
  /// segment.
  static void removeLeftovers(Disk disk, Path directory) throws IOException {
    for (String name : disk.list(directory)) {
      if (name.endsWith(".tmp")) {
        disk.delete(directory.resolve(name));
      }
    }
  }
}

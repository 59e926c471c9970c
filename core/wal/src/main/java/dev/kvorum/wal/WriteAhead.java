package dev.kvorum.wal;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// One step of writing zeros ahead of the log's tail, run by a worker.
///
/// It opens the file for itself: the kernel reports a failed write once to each opening, and the log's own descriptor
/// must still get that report. The log loop asks [#yieldTo] before it writes into the step's range, so zeros never land
/// on records.
final class WriteAhead implements Runnable {
  private enum State {
    WAITING,
    WRITING,
    /// Out of the log's way; only the sync is still to come.
    WRITTEN,
    DONE,
    FAILED,
    CALLED_OFF
  }

  private final Disk disk;
  private final Path path;
  private final long start;
  private final int length;
  private final boolean sync;
  private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);
  private volatile @Nullable IOException failure;

  WriteAhead(Disk disk, Path path, long start, int length, boolean sync) {
    this.disk = disk;
    this.path = path;
    this.start = start;
    this.length = length;
    this.sync = sync;
  }

  @Override
  public void run() {
    if (!state.compareAndSet(State.WAITING, State.WRITING)) {
      return;
    }
    State end = State.FAILED;
    try (DiskFile file = disk.open(path, Disk.OpenMode.WRITE)) {
      file.writeZeros(start, length);
      state.set(State.WRITTEN);
      if (sync) {
        file.sync();
      }
      end = State.DONE;
    } catch (IOException e) {
      failure = e;
    } finally {
      state.set(end);
    }
  }

  /// Whether another step may follow. A failure must be reported first.
  boolean isSpent() {
    State now = state.get();
    return now == State.DONE || now == State.CALLED_OFF;
  }

  /// On the log loop, before it writes up to `end`: cancels an overlapping step, or waits for its write to finish.
  void yieldTo(long end) {
    if (end <= start || state.compareAndSet(State.WAITING, State.CALLED_OFF)) {
      return;
    }
    while (state.get() == State.WRITING) {
      Thread.yield();
    }
  }

  /// What went wrong, or null.
  @Nullable IOException failure() {
    return failure;
  }
}

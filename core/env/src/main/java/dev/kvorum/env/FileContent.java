package dev.kvorum.env;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;

/// A file of [MemoryDisk] or [PortableDisk], shared by all of its [FileHandle]s. Thread-safe.
///
/// It has one lock, which stands for both `flock` and the record lock.
abstract class FileContent {
  private final Set<FileHandle> lockHolders = new HashSet<>();
  private boolean lockIsExclusive;

  /// As [DiskFile#read].
  abstract int read(ByteBuffer target, long position) throws IOException;

  abstract void write(ByteBuffer source, long position) throws IOException;

  abstract long size() throws IOException;

  /// As [DiskFile#writtenSize].
  abstract long writtenSize() throws IOException;

  abstract void resize(long size) throws IOException;

  abstract void sync() throws IOException;

  /// The [BlockMapping#BLOCK_BYTES] bytes of block `index`, with zeros after the end of the file. Read-only.
  ///
  /// @throws java.io.EOFException when the file ends before the block
  abstract byte[] block(long index) throws IOException;

  /// Whether [#block] would return without waiting for the disk.
  abstract boolean isInMemory(long index);

  DiskFile.Mapping map(long length, Runnable onClose) throws IOException {
    return new BlockMapping(this, length, onClose);
  }

  /// Takes the lock against other processes, or makes a shared lock exclusive.
  boolean tryProcessLock(boolean exclusive) throws IOException {
    return true;
  }

  void releaseProcessLock() throws IOException {}

  /// Called when a handle and all of its mappings are closed.
  void handleClosed() throws IOException {}

  final boolean tryLock(FileHandle handle, boolean exclusive) throws IOException {
    synchronized (lockHolders) {
      boolean othersHoldIt = lockHolders.size() > (lockHolders.contains(handle) ? 1 : 0);
      if (othersHoldIt && (exclusive || lockIsExclusive)) {
        return false;
      }
      if ((lockHolders.isEmpty() || (exclusive && !lockIsExclusive)) && !tryProcessLock(exclusive)) {
        lockHolders.clear(); // as with flock(2), a failed conversion loses the shared lock
        return false;
      }
      lockHolders.add(handle);
      lockIsExclusive |= exclusive;
      return true;
    }
  }

  final void unlock(FileHandle handle) throws IOException {
    synchronized (lockHolders) {
      if (lockHolders.remove(handle) && lockHolders.isEmpty()) {
        lockIsExclusive = false;
        releaseProcessLock();
      }
    }
  }
}

package dev.kvorum.env;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;

/// The disk as one run of a member sees it, if the member shares its process. It injects [Faults], and does for a
/// killed member what the operating system does for a killed process: no write follows, and all files are closed.
/// Thread-safe.
public final class FaultyDisk implements Disk {
  private final Disk disk;
  private final Faults faults;
  private final Set<AutoCloseable> open = ConcurrentHashMap.newKeySet();
  /// A change holds the read lock.
  private final ReadWriteLock changes = new ReentrantReadWriteLock();
  private final CompletableFuture<Boolean> frozen = new CompletableFuture<>();

  /// Called on any thread.
  public interface Faults {
    /// Called before each change that needs free space.
    default void requireSpace(Path file) throws IOException {}

    /// The free space that the disk reports.
    long freeBytes(long actualBytes);

    /// May delay the sync, or fail it.
    ///
    /// @param frozen completes when the member needs the sync no more
    void beforeSync(Path file, CompletableFuture<?> frozen) throws IOException;
  }

  @FunctionalInterface
  private interface ChangeWithResult<T> {
    T run() throws IOException;
  }

  public FaultyDisk(Disk disk, Faults faults) {
    this.disk = disk;
    this.faults = faults;
  }

  /// Waits for the changes that are under way, and fails all later ones.
  public void freeze() {
    frozen.complete(true);
    changes.writeLock().lock();
    changes.writeLock().unlock();
  }

  /// Runs `task` while no change is under way.
  public void betweenChanges(IoTask task) throws IOException {
    changes.writeLock().lock();
    try {
      task.run();
    } finally {
      changes.writeLock().unlock();
    }
  }

  /// Closes the files and mappings that the member has left open. The member's threads must have ended.
  public void closeFiles(Consumer<Exception> onFailure) {
    for (AutoCloseable file : open) {
      try {
        file.close();
      } catch (Exception e) {
        onFailure.accept(e);
      }
    }
  }

  <T extends AutoCloseable> T opened(T file) {
    open.add(file);
    return file;
  }

  /// @return false if the file was closed before
  boolean closing(AutoCloseable file) {
    return open.remove(file);
  }

  private <T> T changeWithResult(ChangeWithResult<T> change) throws IOException {
    changes.readLock().lock();
    try {
      if (frozen.isDone()) {
        throw new IOException("the member has stopped");
      }
      return change.run();
    } finally {
      changes.readLock().unlock();
    }
  }

  void change(IoTask change) throws IOException {
    changeWithResult(
        () -> {
          change.run();
          return true;
        });
  }

  /// A change that needs free space.
  void write(Path path, IoTask change) throws IOException {
    faults.requireSpace(path);
    change(change);
  }

  void sync(Path path, IoTask sync) throws IOException {
    faults.beforeSync(path, frozen);
    change(sync);
  }

  @Override
  public DiskFile open(Path file, OpenMode mode) throws IOException {
    if ((mode == OpenMode.CREATE || mode == OpenMode.CREATE_NEW) && !disk.exists(file)) {
      faults.requireSpace(file);
    }
    return changeWithResult(() -> opened(new FaultyFile(this, disk.open(file, mode))));
  }

  @Override
  public boolean exists(Path path) {
    return disk.exists(path);
  }

  @Override
  public boolean isDirectory(Path path) {
    return disk.isDirectory(path);
  }

  @Override
  public boolean isMountPoint(Path path) {
    return disk.isMountPoint(path);
  }

  @Override
  public long changeStamp(Path file) throws IOException {
    return disk.changeStamp(file);
  }

  @Override
  public long createdNanos(Path file) throws IOException {
    return disk.createdNanos(file);
  }

  @Override
  public long freeBytes(Path directory) {
    return faults.freeBytes(disk.freeBytes(directory));
  }

  @Override
  public Optional<String> device(Path directory) {
    return disk.device(directory);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return disk.list(directory);
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    change(() -> disk.createDirectories(directory));
  }

  @Override
  public void copyMode(Path from, Path to) throws IOException {
    change(() -> disk.copyMode(from, to));
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    change(() -> disk.rename(from, to));
  }

  @Override
  public boolean delete(Path path) throws IOException {
    return changeWithResult(() -> disk.delete(path));
  }

  @Override
  public void deleteTree(Path path) throws IOException {
    change(() -> disk.deleteTree(path));
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    change(() -> disk.syncDirectory(directory));
  }
}

package dev.kvorum.embed.member;

import dev.kvorum.embed.scheduling.IoTask;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The disk as one run of a member sees it. It injects [DiskFaults], and does for a killed member what the operating
/// system does for a killed process: no write follows, and all files are closed. Thread-safe.
final class MemberDisk implements Disk {
  private static final Logger LOG = LoggerFactory.getLogger(MemberDisk.class);

  private final Disk disk;
  private final DiskFaults faults;
  private final Set<AutoCloseable> open = ConcurrentHashMap.newKeySet();
  /// A change holds the read lock.
  private final ReadWriteLock changes = new ReentrantReadWriteLock();
  private final CompletableFuture<Boolean> frozen = new CompletableFuture<>();

  @FunctionalInterface
  private interface ChangeWithResult<T> {
    T run() throws IOException;
  }

  MemberDisk(Disk disk, DiskFaults faults) {
    this.disk = disk;
    this.faults = faults;
  }

  /// Waits for the changes that are under way, and fails all later ones.
  void freeze() {
    frozen.complete(true);
    changes.writeLock().lock();
    changes.writeLock().unlock();
  }

  /// Closes the files and mappings that the member has left open. The member's threads must have ended.
  void closeFiles() {
    for (AutoCloseable file : open) {
      try {
        file.close();
      } catch (Exception e) {
        LOG.atWarn().setCause(e).log("failed to close a file");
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

  void sync(IoTask sync) throws IOException {
    faults.delaySync(frozen);
    change(sync);
  }

  @Override
  public DiskFile open(Path file, OpenMode mode) throws IOException {
    if ((mode == OpenMode.CREATE || mode == OpenMode.CREATE_NEW) && !disk.exists(file)) {
      faults.requireSpace(file);
    }
    return changeWithResult(() -> opened(new MemberFile(this, disk.open(file, mode))));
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
    return faults.isFull() ? 0 : disk.freeBytes(directory);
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

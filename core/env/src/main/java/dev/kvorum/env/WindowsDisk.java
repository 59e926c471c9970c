package dev.kvorum.env;

import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The portable disk on Windows, for development. Thread-safe.
///
/// - Java cannot sync a directory there, so a power failure can undo the creation or the rename of a file.
/// - Java has no key for a file. This disk knows its open files by their names, and follows its own renames.
/// - An open file can be renamed and deleted, but not replaced. [#move] takes two steps then, and [#recover] undoes
///   the first step of a process that was killed before the second.
/// - Files have no inode numbers and no modes. A new file can inherit the creation time of the last file of its name.
///
/// The class uses nothing that only Windows has, so its tests run on every system.
public final class WindowsDisk extends PortableDisk {
  /// Of a file that is being replaced.
  private static final String REPLACED = ".replaced";

  /// Of a file that was deleted while it was open. Windows may keep its name until it is closed.
  private static final String DELETED = ".deleted-while-open";

  /// The keys of the open files, by their real paths. Guarded by `this`.
  private final Map<Path, Object> keys = new HashMap<>();

  @Override
  protected AsynchronousFileChannel openChannel(Path path, OpenMode mode) throws IOException {
    // On Windows, the executor runs an endless loop that waits for completions, so it cannot be the calling thread.
    return AsynchronousFileChannel.open(path, options(mode), null, Platform.createdWith("rw-------"));
  }

  @Override
  protected synchronized Object identity(Path file) throws IOException {
    recover(file);
    return keys.computeIfAbsent(file.toRealPath(), name -> new Object());
  }

  @Override
  synchronized void forget(Object key) {
    super.forget(key);
    keys.values().remove(key);
  }

  @Override
  public synchronized boolean exists(Path path) {
    try {
      recover(path);
    } catch (IOException e) {
      return true; // opening it reports the failure
    }
    return super.exists(path);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    List<String> names = super.list(directory);
    names.removeIf(name -> name.endsWith(DELETED));
    return names;
  }

  @Override
  protected void move(Path from, Path to) throws IOException {
    Path source = from.toRealPath();
    if (keys.keySet().stream().anyMatch(open -> open.startsWith(source) && !open.equals(source))) {
      throw new FileSystemException(from.toString(), null, "Windows cannot rename a directory with open files");
    }
    boolean replacesOpenFile = exists(to) && !source.equals(to.toRealPath()) && keys.containsKey(to.toRealPath());
    if (!replacesOpenFile) {
      moveWithKey(from, to);
      return;
    }
    moveWithKey(to, withSuffix(to, REPLACED));
    try {
      moveWithKey(from, to);
    } finally {
      recover(to);
    }
  }

  private void moveWithKey(Path from, Path to) throws IOException {
    Path source = from.toRealPath();
    super.move(from, to);
    Object key = keys.remove(source);
    if (key != null) {
      keys.put(to.toRealPath(), key);
    }
  }

  /// Ends a replacement of `file`: deletes the old file if the new one has the name, and otherwise moves it back.
  private void recover(Path file) throws IOException {
    Path old = withSuffix(file, REPLACED);
    if (!Files.isRegularFile(old)) {
      return;
    }
    if (Files.exists(file)) {
      delete(old);
    } else {
      moveWithKey(old, file);
    }
  }

  @Override
  public synchronized boolean delete(Path path) throws IOException {
    if (!Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS) || keys.remove(path.toRealPath()) == null) {
      return super.delete(path);
    }
    Path unused = withSuffix(path, "." + Long.toHexString(System.nanoTime()) + DELETED);
    super.move(path, unused);
    return super.delete(unused);
  }

  private static Path withSuffix(Path file, String suffix) {
    return file.resolveSibling(file.getFileName() + suffix);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    if (!isDirectory(directory)) {
      throw new NoSuchFileException(directory.toString());
    }
  }

  @Override
  public long fileNumber(Path file) {
    return 0;
  }

  @Override
  public long changedNanos(Path file) {
    return 0;
  }

  @Override
  public long createdNanos(Path file) {
    return 0;
  }

  @Override
  public boolean isMountPoint(Path path) {
    return false;
  }

  @Override
  public void copyMode(Path from, Path to) {}

  @Override
  public void shareWithGroup(Path path) {}
}

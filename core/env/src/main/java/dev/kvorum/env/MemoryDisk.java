package dev.kvorum.env;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// A file system in the heap. Thread-safe.
///
/// Files are sparse: only blocks that hold data take memory. Nothing limits their size. Paths of any platform work,
/// and every root exists from the start.
public final class MemoryDisk implements Disk {
  /// By absolute, normalized path.
  private final Map<Path, MemoryContent> files = new HashMap<>();

  private final Set<Path> directories = new HashSet<>();

  private static Path key(Path path) {
    return path.toAbsolutePath().normalize();
  }

  @Override
  public synchronized DiskFile open(Path file, OpenMode mode) throws IOException {
    if (mode == OpenMode.CREATE_NEW && exists(file)) {
      throw new FileAlreadyExistsException(file.toString());
    }
    if (isDirectory(file)) {
      throw new FileSystemException(file.toString(), null, "Is a directory");
    }
    MemoryContent content = files.get(key(file));
    if (content == null) {
      if (mode == OpenMode.READ || mode == OpenMode.WRITE) {
        throw new NoSuchFileException(file.toString());
      }
      requireParent(file);
      content = new MemoryContent();
      files.put(key(file), content);
    }
    return new FileHandle(file, content, mode != OpenMode.READ);
  }

  private void requireParent(Path path) throws NoSuchFileException {
    Path parent = key(path).getParent();
    if (parent == null || !isDirectory(parent)) {
      throw new NoSuchFileException(path.toString());
    }
  }

  @Override
  public synchronized boolean exists(Path path) {
    return files.containsKey(key(path)) || isDirectory(path);
  }

  @Override
  public synchronized boolean isDirectory(Path path) {
    return key(path).getParent() == null || directories.contains(key(path));
  }

  @Override
  public synchronized List<String> list(Path directory) throws IOException {
    requireDirectory(directory);
    Path parent = key(directory);
    return Stream.concat(files.keySet().stream(), directories.stream())
        .filter(path -> parent.equals(path.getParent()))
        .map(path -> String.valueOf(path.getFileName()))
        .sorted()
        .toList();
  }

  @Override
  public synchronized void createDirectories(Path directory) throws IOException {
    List<Path> missing = new ArrayList<>();
    for (Path path = key(directory); path != null && !isDirectory(path); path = path.getParent()) {
      if (files.containsKey(path)) {
        throw new FileSystemException(path.toString(), null, "not a directory");
      }
      missing.add(path);
    }
    directories.addAll(missing);
  }

  @Override
  public synchronized void rename(Path from, Path to) throws IOException {
    if (!exists(from)) {
      throw new NoSuchFileException(from.toString());
    }
    requireParent(to);
    Path source = key(from);
    Path target = key(to);
    if (source.equals(target)) {
      return;
    }
    if (target.startsWith(source) || (exists(to) && isDirectory(from) != isDirectory(to))) {
      throw new FileSystemException(from.toString(), to.toString(), "Invalid argument");
    }
    delete(to);
    for (Path file : below(source, files.keySet())) {
      files.put(target.resolve(source.relativize(file)), files.remove(file));
    }
    for (Path directory : below(source, directories)) {
      directories.remove(directory);
      directories.add(target.resolve(source.relativize(directory)));
    }
  }

  private static List<Path> below(Path top, Set<Path> paths) {
    return paths.stream().filter(path -> path.startsWith(top)).toList();
  }

  @Override
  public synchronized boolean delete(Path path) throws IOException {
    if (isDirectory(path) && !list(path).isEmpty()) {
      throw new DirectoryNotEmptyException(path.toString());
    }
    return files.remove(key(path)) != null || directories.remove(key(path));
  }

  @Override
  public synchronized void deleteTree(Path path) {
    Path top = key(path);
    files.keySet().removeIf(file -> file.startsWith(top));
    directories.removeIf(directory -> directory.startsWith(top));
  }

  @Override
  public synchronized void syncDirectory(Path directory) throws IOException {
    requireDirectory(directory);
  }

  private void requireDirectory(Path directory) throws IOException {
    if (!isDirectory(directory)) {
      String name = directory.toString();
      throw exists(directory) ? new NotDirectoryException(name) : new NoSuchFileException(name);
    }
  }
}

package dev.kvorum.env.store;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.FailureReason;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// An [ObjectStore] in a directory. An object gets its name by a rename, after it is synced.
///
/// Each leader continues the work of the one before, which may have had another user ID. So the store keeps a directory
/// [shared with its group][Disk#shareWithGroup].
public record FileStore(Disk disk, Path root) implements ObjectStore {
  private static final String UPLOAD_SUFFIX = ".upload";

  @Override
  public List<Item> list(String directory) throws IOException {
    List<Item> items = new ArrayList<>();
    for (String name : names(directory)) {
      Path path = root.resolve(directory + name);
      if (disk.isDirectory(path)) {
        items.add(new Item(name + "/", 0));
      } else if (!name.endsWith(UPLOAD_SUFFIX)) {
        try {
          items.add(new Item(name, disk.size(path)));
        } catch (NoSuchFileException deleted) {
          // since the listing
        }
      }
    }
    return items;
  }

  /// The first leader creates a missing directory, so that is no error directly on a mounted volume.
  @Override
  public void requirePresent() throws IOException {
    Path parent = root.getParent();
    if (!disk.isDirectory(root) && (parent == null || !disk.isMountPoint(parent))) {
      throw new IOException("the directory " + root + " does not exist. Mount it, or create it for a new backup");
    }
  }

  private List<String> names(String directory) throws IOException {
    try {
      return disk.list(root.resolve(directory));
    } catch (NoSuchFileException absent) {
      return List.of();
    }
  }

  @Override
  public InputStream open(String name) throws IOException {
    return FileStreams.reading(disk.open(root.resolve(name), Disk.OpenMode.READ));
  }

  @Override
  public void put(String name, long sizeHintBytes, Content content) throws IOException {
    Path directory = directoryOf(name);
    if (!disk.isDirectory(directory)) {
      createRoot();
      createShared(directory);
      disk.syncNames(directory);
    }
    Path upload = root.resolve(name + UPLOAD_SUFFIX);
    try {
      try (DiskFile file = disk.open(upload, Disk.OpenMode.CREATE_NEW)) {
        disk.shareWithGroup(upload);
        content.writeTo(FileStreams.writing(file));
        file.sync();
      }
      disk.rename(upload, root.resolve(name));
    } catch (IOException | RuntimeException e) {
      disk.delete(upload);
      throw e;
    }
    disk.syncDirectory(directory);
  }

  private void createRoot() throws IOException {
    if (!disk.isDirectory(root)) {
      try {
        createShared(root);
      } catch (IOException e) {
        throw new IOException(
            "the directory " + root + " does not exist. Is its file system mounted? It cannot be created: "
                + FailureReason.sentence(e),
            e);
      }
    }
  }

  private void createShared(Path directory) throws IOException {
    Path parent = directory.getParent();
    if (parent != null && !disk.isDirectory(parent)) {
      createShared(parent);
    }
    disk.createDirectories(directory);
    disk.shareWithGroup(directory);
  }

  /// Also removes the directories that it has emptied.
  @Override
  public void delete(List<String> names) throws IOException {
    for (String name : names) {
      disk.delete(root.resolve(name));
    }
    for (Path directory : names.stream().map(this::directoryOf).distinct().toList()) {
      deleteIfEmpty(directory);
    }
  }

  private void deleteIfEmpty(Path directory) throws IOException {
    if (!directory.equals(root) && disk.isDirectory(directory) && disk.list(directory).isEmpty()) {
      disk.delete(directory);
      deleteIfEmpty(Objects.requireNonNull(directory.getParent()));
    }
  }

  @Override
  public void discardUploads(String directory) throws IOException {
    for (String name : names(directory)) {
      if (name.endsWith(UPLOAD_SUFFIX)) {
        disk.delete(root.resolve(directory + name));
      }
    }
  }

  private Path directoryOf(String name) {
    return root.resolve(name.substring(0, name.lastIndexOf('/') + 1));
  }
}

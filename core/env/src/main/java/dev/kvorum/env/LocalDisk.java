package dev.kvorum.env;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The machine's file system: the operations on names, which [PortableDisk] and the Linux disk have in common.
public abstract class LocalDisk implements Disk {
  protected static final FileAttribute<Set<PosixFilePermission>> FILE_MODE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
  private static final int SET_GROUP_ID = 02000;
  private static final int GROUP_WRITE = 020;
  private static final int OTHERS_WRITE = 02;

  protected static Set<StandardOpenOption> options(OpenMode mode) {
    EnumSet<StandardOpenOption> options = EnumSet.of(StandardOpenOption.READ);
    if (mode != OpenMode.READ) {
      options.add(StandardOpenOption.WRITE);
    }
    if (mode == OpenMode.CREATE) {
      options.add(StandardOpenOption.CREATE);
    } else if (mode == OpenMode.CREATE_NEW) {
      options.add(StandardOpenOption.CREATE_NEW);
    }
    return options;
  }

  /// A stand-in for `file` if a [PortableDisk] of this JVM has it open for writing, and otherwise null. The caller must
  /// not open such a file: see [WriterMark].
  protected static @Nullable DiskFile standInIfMarked(Path file) throws IOException {
    return WriterMark.isSet(file) ? new InaccessibleFile(file) : null;
  }

  /// Called for each directory that [#createDirectories] has created.
  protected void created(Path directory) throws IOException {}

  @Override
  public boolean exists(Path path) {
    return Files.exists(path);
  }

  @Override
  public boolean isDirectory(Path path) {
    return Files.isDirectory(path);
  }

  @Override
  public long size(Path file) throws IOException {
    return Files.size(file);
  }

  /// From the inode number and the inode's change time, which no program can set.
  @Override
  public long changeStamp(Path file) throws IOException {
    return changedNanos(file) ^ Long.reverse(fileNumber(file));
  }

  @Override
  public long fileNumber(Path file) throws IOException {
    return (Long) Files.getAttribute(file, "unix:ino");
  }

  @Override
  public long changedNanos(Path file) throws IOException {
    return ((FileTime) Files.getAttribute(file, "unix:ctime")).to(TimeUnit.NANOSECONDS);
  }

  @Override
  public long createdNanos(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).creationTime().to(TimeUnit.NANOSECONDS);
  }

  @Override
  public long freeBytes(Path directory) {
    return directory.toFile().getUsableSpace();
  }

  @Override
  public Optional<String> device(Path directory) {
    try {
      return Optional.of(Files.getFileStore(directory).name());
    } catch (IOException unknown) {
      return Optional.empty();
    }
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    List<String> names = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        names.add(entry.getFileName().toString());
      }
    }
    names.sort(Comparator.naturalOrder());
    return names;
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    if (isDirectory(directory)) {
      return;
    }
    Path parent = directory.toAbsolutePath().getParent();
    if (parent != null) {
      createDirectories(parent);
    }
    try {
      Files.createDirectory(directory, Platform.createdWith("rwx------"));
    } catch (FileAlreadyExistsException e) {
      if (isDirectory(directory)) {
        return;
      }
      throw new FileSystemException(e.getFile(), null, "not a directory");
    }
    created(directory);
  }

  @Override
  public void copyMode(Path from, Path to) throws IOException {
    Files.setPosixFilePermissions(to, Files.getPosixFilePermissions(from));
  }

  /// A directory is shared if its group may write to it. One that every user may write to, such as `/tmp`, also needs
  /// the set-group-ID bit, which Kubernetes sets for an `fsGroup`.
  @Override
  public void shareWithGroup(Path path) {
    try {
      Path directory = Objects.requireNonNull(path.toAbsolutePath().getParent());
      int mode = (Integer) Files.getAttribute(directory, "unix:mode");
      if ((mode & GROUP_WRITE) == 0 || (mode & (OTHERS_WRITE | SET_GROUP_ID)) == OTHERS_WRITE) {
        return;
      }
      Object group = Files.getAttribute(directory, "unix:gid");
      if (!group.equals(Files.getAttribute(path, "unix:gid"))) {
        Files.setAttribute(path, "unix:gid", group, LinkOption.NOFOLLOW_LINKS);
      }
      int shared = isDirectory(path) ? SET_GROUP_ID | 0770 : 0660;
      Files.setAttribute(path, "unix:mode", shared, LinkOption.NOFOLLOW_LINKS);
    } catch (IOException refused) {
      // This user is not in the group, or the options of the mount decide all rights.
    }
  }

  @Override
  public boolean isMountPoint(Path path) {
    Path parent = path.toAbsolutePath().getParent();
    try {
      // On overlayfs, a file may report another device than its directory.
      return parent != null
          && isDirectory(path)
          && !Files.getAttribute(path, "unix:dev").equals(Files.getAttribute(parent, "unix:dev"));
    } catch (IOException unknown) {
      return false;
    }
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public boolean delete(Path path) throws IOException {
    return Files.deleteIfExists(path);
  }

  @Override
  public void deleteTree(Path path) throws IOException {
    try {
      Files.walkFileTree(
          path,
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
              delete(file);
              return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure)
                throws IOException {
              if (failure != null) {
                throw failure;
              }
              Files.delete(directory);
              return FileVisitResult.CONTINUE;
            }
          });
    } catch (NoSuchFileException absent) {
      // the file is already gone
    }
  }
}

package dev.kvorum.env;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// A file system, as much of it as a store needs.
///
/// Durability follows POSIX: what a file holds survives power loss only after [DiskFile#sync], and names (creation,
/// rename, removal) only after [#syncDirectory] of their directory.
public interface Disk {
  /// How [#open] treats the file. All files are created with mode 0600. On a real disk, a file that root creates gets
  /// the owner of its directory.
  enum OpenMode {
    /// Must exist; writes are refused.
    READ,
    /// Must exist.
    WRITE,
    /// Created if absent.
    CREATE,
    /// Must not exist.
    CREATE_NEW
  }

  /// @throws java.nio.file.NoSuchFileException when absent and the mode does not create
  /// @throws java.nio.file.FileAlreadyExistsException with `CREATE_NEW`
  DiskFile open(Path file, OpenMode mode) throws IOException;

  boolean exists(Path path);

  boolean isDirectory(Path path);

  default long size(Path file) throws IOException {
    try (DiskFile opened = open(file, OpenMode.READ)) {
      return opened.size();
    }
  }

  /// A number that changes whenever `file` is written or replaced, by any process. 0 when this disk cannot tell.
  default long changeStamp(Path file) throws IOException {
    return 0;
  }

  /// When `file` was created. A rename keeps this time, and a copy gets a new one. A disk that cannot tell returns 0,
  /// or the time of the last write.
  default long createdNanos(Path file) throws IOException {
    return 0;
  }

  /// The number of the file's inode. Some file systems give new numbers at each mount. 0 when this disk cannot tell.
  default long fileNumber(Path file) throws IOException {
    return 0;
  }

  /// When the content or the attributes of `file` last changed. No program can set it. 0 when this disk cannot tell.
  default long changedNanos(Path file) throws IOException {
    return 0;
  }

  /// The space that this process may still use on the file system of `directory`. A disk that sets no limit returns
  /// `Long.MAX_VALUE`.
  default long freeBytes(Path directory) {
    return Long.MAX_VALUE;
  }

  /// The name of the device that holds `directory`, such as `/dev/sdb1`, for messages. Empty if it is unknown.
  default Optional<String> device(Path directory) {
    return Optional.empty();
  }

  /// Names (not paths) in `directory`, in byte order, without `.` and `..`.
  List<String> list(Path directory) throws IOException;

  /// Creates `directory` and missing parents with mode 0700; existing ones are left as they are.
  void createDirectories(Path directory) throws IOException;

  /// Copies the permissions of `from` to `to`, if the disk has permissions.
  default void copyMode(Path from, Path to) throws IOException {}

  /// If the directory that holds `path` is a shared directory of a group, lets that group read and change `path`,
  /// whatever the umask. Other users get no access. Does nothing where the file system refuses it.
  default void shareWithGroup(Path path) {}

  /// Atomically gives `from` the name `to`, replacing a file there; also renames directories.
  void rename(Path from, Path to) throws IOException;

  /// Removes a file or an empty directory. @return false when there was none
  boolean delete(Path path) throws IOException;

  /// Removes a tree. Absent is fine.
  void deleteTree(Path path) throws IOException;

  /// Makes names in `directory` durable.
  void syncDirectory(Path directory) throws IOException;

  /// Whether `path` is a directory on another file system than its parent.
  default boolean isMountPoint(Path path) {
    return false;
  }

  /// Makes the name of `path` durable, unless this process cannot have created it. That is so for a mount point, whose
  /// parent may be on a read-only image that refuses every sync, and in a directory that the process may not open.
  ///
  /// @return false if nothing was synced
  default boolean syncName(Path path) throws IOException {
    Path parent = path.toAbsolutePath().getParent();
    if (parent == null || isMountPoint(path)) {
      return false;
    }
    try {
      syncDirectory(parent);
      return true;
    } catch (AccessDeniedException notOurs) {
      return false;
    }
  }

  /// [#syncName] for `path` and its parent directories. A power failure can lose any directory that was just created,
  /// or whose creator was killed before the sync.
  default void syncNames(Path path) throws IOException {
    Path named = path.toAbsolutePath();
    while (named != null && syncName(named)) {
      named = named.getParent();
    }
  }
}

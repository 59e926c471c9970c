package dev.kvorum.node;

import dev.kvorum.env.Disk;
import dev.kvorum.env.FailureReason;
import dev.kvorum.healing.join.SetAside;
import dev.kvorum.healing.succession.Succession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directory everything is kept in, as it is found at start.
///
/// @param initialized true when a member has lived there
public record DataDirectory(Disk disk, Path path, boolean initialized) {
  private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);
  private static final String RESTORE_DRAFT = "member.restoring";
  private static final Set<PosixFilePermission> PRIVATE =
      EnumSet.of(
          PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE, PosixFilePermission.OWNER_EXECUTE);

  /// Looks at the directory and says what it is.
  ///
  /// @throws IOException when it is there and cannot be listed, or holds only an unfinished restore
  public static DataDirectory inspect(Disk disk, Path path) throws IOException {
    boolean initialized = holdsMember(disk, path);
    LOG.atInfo()
        .addKeyValue("data-dir", path.toString())
        .addKeyValue("dir-type", initialized ? "member" : "empty")
        .log(initialized ? "server has already been initialized" : "Initialize and start etcd server");
    return new DataDirectory(disk, path, initialized);
  }

  private static boolean holdsMember(Disk disk, Path path) throws IOException {
    if (!disk.exists(path)) {
      return false;
    }
    List<String> strange = new ArrayList<>();
    boolean member = false;
    try {
      for (String name : disk.list(path)) {
        if (name.equals("member")) {
          member = true;
        } else if (!List.of("fixtures", SetAside.NAME, Succession.DRAFT).contains(name)) {
          strange.add(name);
        }
      }
    } catch (NotDirectoryException e) {
      throw unlistable(path, "readdirent " + path + ": not a directory");
    } catch (IOException e) {
      throw unlistable(path, "open " + path + ": " + FailureReason.of(e));
    }
    if (!member && strange.contains(RESTORE_DRAFT)) {
      throw new IOException(path.resolve(RESTORE_DRAFT) + " is an unfinished restore; repeat it, or delete that");
    }
    for (String name : strange) {
      LOG.atWarn().addKeyValue("filename", name).addKeyValue("data-dir", path.toString())
          .log("found invalid file under data directory");
    }
    return member;
  }

  private static IOException unlistable(Path path, String why) {
    LOG.atError().addKeyValue("dir", path.toString()).addKeyValue("error", why)
        .log("failed to list data directory");
    return new IOException(why);
  }

  /// Makes the directory, for us alone, and makes sure that it can be written.
  ///
  /// @throws IOException in etcd's words when that cannot be
  public void makeWritable() throws IOException {
    if (disk.exists(path)) {
      try {
        warnOfPermissions(path);
      } catch (IOException e) {
        throw cannotUse("open " + path, e);
      }
    } else {
      try {
        disk.createDirectories(path);
      } catch (IOException e) {
        throw cannotUse("mkdir " + path, e);
      }
    }
    touch(path.resolve(".touch"));
  }

  /// @param doing the system call that failed and what it was about: `mkdir /data`
  private static IOException cannotUse(String doing, IOException failure) {
    return new IOException("cannot access data directory: " + doing + ": " + FailureReason.of(failure), failure);
  }

  private void touch(Path file) throws IOException {
    try {
      disk.open(file, Disk.OpenMode.CREATE).close();
      disk.delete(file);
    } catch (IOException e) {
      throw cannotUse("open " + file, e);
    }
  }

  private static void warnOfPermissions(Path path) throws IOException {
    Set<PosixFilePermission> found;
    try {
      found = Files.getPosixFilePermissions(path);
    } catch (UnsupportedOperationException | NoSuchFileException noPermissions) {
      return; // a file system that is not POSIX, or a disk in memory
    }
    if (!found.equals(PRIVATE)) {
      LOG.atWarn()
          .addKeyValue(
              "error",
              "directory \"%s\" exist, but the permission is \"d%s\". The recommended permission is \"d%s\" to prevent "
                      .formatted(path, PosixFilePermissions.toString(found), PosixFilePermissions.toString(PRIVATE))
                  + "possible unprivileged access to the data")
          .log("check file permission");
    }
  }
}

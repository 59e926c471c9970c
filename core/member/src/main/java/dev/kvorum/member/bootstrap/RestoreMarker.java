package dev.kvorum.member.bootstrap;

import dev.kvorum.env.Disk;
import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;
import java.nio.file.Path;

/// Remembers across restarts that a restored member has not compared its keys with the other members yet, or that the
/// comparison has failed. Each state is an empty file in the member directory, which etcd ignores.
public final class RestoreMarker {
  /// What an operator must do when the members of a cluster have not started from the same data.
  public static final String REMEDY =
      "A snapshot must be restored on all members, from the same file and with the same revision flags. If the other"
          + " members run and hold the right data, replace this member: `etcdctl member remove`, `etcdctl member add`,"
          + " and a start with an empty data directory and --initial-cluster-state=existing. Otherwise stop all"
          + " members, and restore the snapshot on each";

  private final Disk disk;
  private final Path directory;
  private final Path unchecked;
  private final Path refused;

  public RestoreMarker(Disk disk, MemberConfig config) {
    this.disk = disk;
    this.directory = config.memberDir();
    this.unchecked = directory.resolve("restore-unchecked");
    this.refused = directory.resolve("restore-refused");
  }

  /// Call this before the member's log grows, because only the log of a fresh restore shows that there was one.
  void markUnchecked() throws IOException {
    disk.delete(refused); // of an earlier restore into this directory
    create(unchecked);
  }

  /// For a member that starts without a log: the files are those of data that has been removed.
  void clear() throws IOException {
    if (disk.delete(unchecked) | disk.delete(refused)) {
      disk.syncDirectory(directory);
    }
  }

  void requireNotRefused() throws StartupException {
    if (disk.exists(refused)) {
      throw new DamagedDataException(
          "an earlier start found that this member's keys differ from the cluster's (see " + refused + "). " + REMEDY);
    }
  }

  public boolean isUnchecked() {
    return disk.exists(unchecked);
  }

  public void markChecked() throws IOException {
    if (disk.delete(unchecked)) {
      disk.syncDirectory(directory);
    }
  }

  /// Keeps the member out of the cluster from now on. As a leader, it would send its database to other members.
  public void markRefused() throws IOException {
    create(refused);
  }

  private void create(Path file) throws IOException {
    disk.open(file, Disk.OpenMode.CREATE).close();
    disk.syncDirectory(directory);
  }
}

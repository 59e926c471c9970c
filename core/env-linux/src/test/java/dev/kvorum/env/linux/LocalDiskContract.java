package dev.kvorum.env.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.Disks;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// What both disks on the machine's file system must do in addition.
abstract class LocalDiskContract extends DiskContract {
  LocalDiskContract(Disk disk) {
    super(disk);
  }

  @Test
  void createdFilesAndDirectoriesArePrivate() throws Exception {
    Path deep = directory.resolve("a/b");
    disk.createDirectories(deep);
    disk.open(deep.resolve("f"), Disk.OpenMode.CREATE).close();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(deep))).isEqualTo("rwx------");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(deep.resolve("f")))).isEqualTo("rw-------");
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc/locks")
  void aFileThatAPortableDiskHasLockedIsRefusedAndStaysLocked() throws Exception {
    Path path = directory.resolve("db");
    try (DiskFile held = Disks.portable().open(path, Disk.OpenMode.CREATE)) {
      assertThat(held.tryFlock(true)).isTrue();
      for (Disk.OpenMode mode : List.of(Disk.OpenMode.READ, Disk.OpenMode.WRITE, Disk.OpenMode.CREATE)) {
        try (DiskFile refused = disk.open(path, mode)) {
          assertThat(refused.tryFlock(false)).isFalse();
          assertThat(refused.tryRecordLock()).isFalse();
          assertThatIOException().isThrownBy(refused::size).withMessageContaining("in use by another member");
        }
        assertThat(isLockedForOtherProcesses(path)).isTrue();
      }
    }
    try (DiskFile file = disk.open(path, Disk.OpenMode.WRITE)) {
      assertThat(file.tryFlock(true)).isTrue();
    }
  }

  /// A lock of a `FileChannel` is what a portable disk in another process holds.
  @Test
  void aFlockIsRefusedWhileAFcntlLockIsHeld() throws Exception {
    Path path = directory.resolve("db");
    try (DiskFile file = disk.open(path, Disk.OpenMode.CREATE);
        FileChannel other = FileChannel.open(path, StandardOpenOption.WRITE)) {
      other.lock();
      assertThat(file.tryFlock(true)).isFalse();
      assertThat(file.tryFlock(false)).isFalse();
    }
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the system calls of Linux")
  void aFlockIsRefusedWhileAGoProgramHoldsOne() throws Exception {
    Path path = directory.resolve("db");
    try (DiskFile file = disk.open(path, Disk.OpenMode.CREATE)) {
      int bbolt = Posix.open(path, false);
      try {
        assertThat(Posix.tryFlock(bbolt, false, path)).isTrue();
        assertThat(file.tryFlock(true)).isFalse();
        assertThat(file.tryFlock(false)).isTrue();
      } finally {
        Posix.close(bbolt);
      }
    }
  }

  /// Asks the kernel without opening the file, which would release the lock.
  static boolean isLockedForOtherProcesses(Path file) throws IOException {
    String inode = ":" + Files.getAttribute(file, "unix:ino") + " ";
    return Files.readAllLines(Path.of("/proc/locks")).stream()
        .anyMatch(line -> line.contains(" POSIX ") && line.contains(" WRITE ") && line.contains(inode));
  }
}

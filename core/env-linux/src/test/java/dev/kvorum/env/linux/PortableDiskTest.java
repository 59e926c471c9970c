package dev.kvorum.env.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.Disks;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// In this module, because the tests of its locks need the Linux disk as the other party.
class PortableDiskTest extends LocalDiskContract {
  PortableDiskTest() {
    super(Disks.portable());
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc/locks")
  void closingASecondHandleKeepsTheLock() throws Exception {
    Path path = directory.resolve("0.wal");
    try (DiskFile segment = disk.open(path, Disk.OpenMode.CREATE)) {
      assertThat(segment.tryRecordLock()).isTrue();
      for (Disk.OpenMode mode : List.of(Disk.OpenMode.READ, Disk.OpenMode.WRITE, Disk.OpenMode.CREATE)) {
        disk.open(path, mode).close();
      }
      assertThat(isLockedForOtherProcesses(path)).isTrue();
    }
    assertThat(isLockedForOtherProcesses(path)).isFalse();
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc/locks")
  void aDiskOfAnotherClassLoaderIsRefusedAndDoesNotReleaseTheLock() throws Exception {
    Path path = directory.resolve("db");
    URL[] env = {Disks.class.getProtectionDomain().getCodeSource().getLocation()};
    try (DiskFile held = disk.open(path, Disk.OpenMode.CREATE);
        URLClassLoader loader = new URLClassLoader(env, ClassLoader.getPlatformClassLoader())) {
      assertThat(held.tryFlock(true)).isTrue();
      Object other = loader.loadClass(Disks.class.getName()).getMethod("ofThisMachine").invoke(null);
      assertThat(other.getClass().getSimpleName()).as("without env-linux").isEqualTo("PortableDisk");
      Class<?> mode = loader.loadClass(Disk.OpenMode.class.getName());
      Method open = other.getClass().getMethod("open", Path.class, mode);
      Method tryFlock = loader.loadClass(DiskFile.class.getName()).getMethod("tryFlock", boolean.class);
      try (AutoCloseable file = (AutoCloseable) open.invoke(other, path, mode.getField("WRITE").get(null))) {
        assertThat(tryFlock.invoke(file, true)).isEqualTo(false);
      }
      assertThat(isLockedForOtherProcesses(path)).isTrue();
    }
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the system calls of Linux")
  void etcdsLockOnASegmentExcludesIt() throws Exception {
    Path path = directory.resolve("0.wal");
    try (DiskFile etcd = new LinuxDisk().open(path, Disk.OpenMode.CREATE);
        DiskFile file = disk.open(path, Disk.OpenMode.WRITE)) {
      assertThat(etcd.tryRecordLock()).isTrue();
      assertThat(file.tryRecordLock()).isFalse();
    }
  }

  /// As etcd does when it is started on the directory: its `flock` succeeds, and it commits a meta page.
  @Test
  void aMappedFileRefusesWritesAfterAnotherProgramHasChangedItsStart() throws Exception {
    Path path = directory.resolve("db");
    try (DiskFile file = disk.open(path, Disk.OpenMode.CREATE);
        DiskFile.Mapping map = file.map(1 << 20)) {
      file.write(ByteBuffer.allocate(16_384), 0);
      try (FileChannel etcd = FileChannel.open(path, StandardOpenOption.WRITE)) {
        etcd.write(bytes("meta"), 4096);
      }
      for (long position : new long[] {12_288, 0}) {
        assertThatIOException()
            .isThrownBy(() -> file.write(bytes("x"), position))
            .withMessageContaining("another program has changed");
        assertThat(map.getByte(position)).isZero();
      }
    }
  }

  /// As `etcdutl defrag` does.
  @Test
  void aMappedFileRefusesWritesAfterAnotherProgramHasReplacedIt() throws Exception {
    Path path = directory.resolve("db");
    try (DiskFile old = disk.open(path, Disk.OpenMode.CREATE);
        DiskFile file = disk.open(directory.resolve("db.tmp"), Disk.OpenMode.CREATE);
        DiskFile.Mapping oldMap = old.map(1);
        DiskFile.Mapping map = file.map(1)) {
      disk.rename(file.path(), path);
      old.write(bytes("x"), 0);
      file.write(bytes("x"), 0);
      Files.move(Files.createFile(directory.resolve("copy")), path, StandardCopyOption.ATOMIC_MOVE);
      assertThatIOException()
          .isThrownBy(() -> file.write(bytes("y"), 0))
          .withMessageContaining("another program has replaced");
    }
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc/locks")
  void anInterruptNeitherClosesTheFileNorIsLost() throws Exception {
    Path path = directory.resolve("db");
    Thread.currentThread().interrupt();
    try (DiskFile file = disk.open(path, Disk.OpenMode.CREATE);
        DiskFile.Mapping map = file.map(4096)) {
      assertThat(file.tryFlock(true)).isTrue();
      file.write(bytes("abc"), 0);
      file.resize(2);
      file.sync();
      disk.syncDirectory(directory);
      assertThat(map.getByte(1)).isEqualTo((byte) 'b');
      assertThat(Thread.interrupted()).isTrue();
      assertThat(isLockedForOtherProcesses(path)).isTrue();
    } finally {
      Thread.interrupted();
    }
  }

  @Test
  void onlyCachedBlocksAreAtHand() throws Exception {
    try (DiskFile file = disk.open(directory.resolve("f"), Disk.OpenMode.CREATE);
        DiskFile.Mapping map = file.map(8192)) {
      file.resize(8192);
      map.getByte(0);
      assertThat(map.isAtHand(0, 4096)).isTrue();
      assertThat(map.isAtHand(0, 4097)).isFalse();
    }
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc/self/fd")
  void closedFilesLeaveNoDescriptor() throws Exception {
    Path path = directory.resolve("f");
    disk.open(path, Disk.OpenMode.CREATE).close();
    try (DiskFile reader = disk.open(path, Disk.OpenMode.READ);
        DiskFile writer = disk.open(path, Disk.OpenMode.WRITE)) {
      writer.map(1).close();
      Disks.portable().open(path, Disk.OpenMode.WRITE).close();
      assertThat(openBelow(directory)).isNotEmpty();
    }
    assertThat(openBelow(directory)).isEmpty();
  }

  private static List<String> openBelow(Path directory) throws IOException {
    List<String> open = new ArrayList<>();
    for (File descriptor : Objects.requireNonNull(new File("/proc/self/fd").listFiles())) {
      open.add(descriptor.getCanonicalPath());
    }
    String prefix = directory.toRealPath().toString();
    return open.stream().filter(name -> name.startsWith(prefix)).toList();
  }
}

package dev.kvorum.env.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.Disks;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs the system calls of Linux")
class LinuxDiskTest extends LocalDiskContract {
  LinuxDiskTest() {
    super(new LinuxDisk());
  }

  /// Where `dd` can make the system forget a file.
  @Test
  void whatTheSystemHoldsInMemoryIsAtHand() throws Exception {
    Path path = directory.resolve("f");
    try (DiskFile file = disk.open(path, Disk.OpenMode.CREATE_NEW)) {
      file.write(ByteBuffer.allocate(1 << 20), 0);
      try (DiskFile.Mapping map = file.map(1 << 20)) {
        assertThat(map.isAtHand(0, 1 << 20)).isTrue();
        assertThat(map.isAtHand(5_000, 1)).isTrue();
      }
      evict(file);
      try (DiskFile.Mapping map = file.map(1 << 20)) {
        assumeTrue(!map.isAtHand(0, 1 << 20), "the file system forgets");
        assertThat(map.isAtHand(1 << 19, 1)).isFalse();
        map.getByte(1 << 19);
        assertThat(map.isAtHand(1 << 19, 1)).isTrue();
      }
    }
  }

  private static void evict(DiskFile file) throws Exception {
    file.sync();
    Process forget =
        new ProcessBuilder("dd", "of=" + file.path(), "oflag=nocache", "conv=notrunc,fdatasync", "count=0").start();
    assumeTrue(forget.waitFor() == 0, "dd can do this");
  }

  @Test
  void aLoadedPageBringsFewOthersIntoMemory() throws Exception {
    try (DiskFile file = disk.open(directory.resolve("f"), Disk.OpenMode.CREATE_NEW)) {
      file.write(ByteBuffer.allocate(1 << 20), 0);
      evict(file);
      try (DiskFile.Mapping map = file.map(1 << 20)) {
        assumeTrue(!map.isAtHand(0, 1 << 20), "the file system forgets");
        map.load(1 << 19, 4096);
        assertThat(map.isAtHand(1 << 19, 4096)).isTrue();
        map.getByte(1 << 19);
        map.load((1 << 20) - 4096, 4096);
        assertThat(map.isAtHand((1 << 19) - 4096, 1)).isFalse();
        assertThat(map.isAtHand((1 << 19) + (64 << 10), 1)).isFalse();
      }
    }
  }

  @Test
  void aMapReadsNumbersThatCrossAGibibyte() throws Exception {
    try (DiskFile file = disk.open(directory.resolve("sparse"), Disk.OpenMode.CREATE_NEW);
        DiskFile.Mapping map = file.map(5L << 30)) {
      for (long border = 1L << 30; border < map.size(); border += 1L << 30) {
        for (long at = border - Long.BYTES; at <= border; at++) {
          long number = at * 0x9E3779B97F4A7C15L;
          file.write(ByteBuffer.allocate(Long.BYTES).putLong(0, Long.reverseBytes(number)), at);
          assertThat(map.getLong(at)).isEqualTo(number);
          assertThat(map.getInt(at + Integer.BYTES)).isEqualTo((int) (number >>> Integer.SIZE));
          assertThat(map.getByte(at)).isEqualTo((byte) number);
        }
      }
    }
  }

  @Test
  void aSmallWriteOverZerosIsCountedAsOnePage() throws Exception {
    try (DiskFile file = disk.open(directory.resolve("f"), Disk.OpenMode.CREATE_NEW)) {
      file.writeZeros(0, 1 << 20);
      file.sync();
      long before = ioCounter("write_bytes");

      file.write(ByteBuffer.allocate(100), 500_000);

      assertThat(ioCounter("write_bytes") - before).isLessThanOrEqualTo(64 << 10); // the largest size of a page
      assertThat(file.size()).isEqualTo(1 << 20);
    }
  }

  @Test
  void aReadFromTheDevicePassesThePageCacheAndLeavesItAlone() throws Exception {
    assumeTrue(Files.getFileStore(directory).name().startsWith("/dev/"), "the file system has a device");
    try (DiskFile file = disk.open(directory.resolve("f"), Disk.OpenMode.CREATE_NEW)) {
      file.write(ByteBuffer.allocate(1 << 20), 0);
      file.sync();
      long before = ioCounter("read_bytes");

      assertThat(file.readFromDevice(ByteBuffer.allocate(1 << 20), 0)).isEqualTo(1 << 20);

      assertThat(ioCounter("read_bytes") - before).isGreaterThanOrEqualTo(1 << 20);
      try (DiskFile.Mapping map = file.map(1 << 20)) {
        assertThat(map.isAtHand(0, 1 << 20)).isTrue();
      }
    }
  }

  private static long ioCounter(String name) throws IOException {
    String counters = Files.readString(Path.of("/proc/thread-self/io"));
    return Long.parseLong(counters.replaceAll("(?s).*\n" + name + ": (\\d+).*", "$1"));
  }

  @Test
  void aFileThatRefusesDirectReadsIsReadAsUsual() throws Exception {
    try (DiskFile file = disk.open(Path.of("/proc/version"), Disk.OpenMode.READ)) {
      assertThat(file.readFromDevice(ByteBuffer.allocate(5), 0)).isEqualTo(5);
    }
  }

  @Test
  void whatRootMakesInSomebodysDirectoryIsTheirs() throws Exception {
    assumeTrue(Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0), "only root can give files away");
    Path theirs = Files.createDirectory(directory.resolve(NativeText.path("donn\uDCE9es")));
    Path before = Files.createFile(theirs.resolve("before"));
    Files.setAttribute(theirs, "unix:uid", 1234);
    Files.setAttribute(theirs, "unix:gid", 2345);
    disk.createDirectories(theirs.resolve("a/b"));
    for (String name : List.of("f", "a/b/g", "before")) {
      disk.open(theirs.resolve(name), Disk.OpenMode.CREATE).close();
    }
    disk.open(theirs.resolve("a/h"), Disk.OpenMode.CREATE_NEW).close();
    Path latin1 = NativeText.name("\uDCE9");
    disk.createDirectories(theirs.resolve(latin1).resolve(latin1));
    for (String name : List.of("a", "a/b", "f", "a/b/g", "a/h")) {
      assertThat(Files.readAttributes(theirs.resolve(name), "unix:uid,gid"))
          .as(name)
          .isEqualTo(Map.of("uid", 1234, "gid", 2345));
    }
    assertThat(Files.getAttribute(theirs.resolve(latin1).resolve(latin1), "unix:uid")).isEqualTo(1234);
    assertThat(Files.getAttribute(before, "unix:uid")).as("what was there stays").isEqualTo(0);
  }

  @Test
  void theDiskOfThisMachineIsTheLinuxDiskWhereNativeAccessIsEnabled() {
    assertThat(Disks.ofThisMachine()).isInstanceOf(LinuxDisk.class);
  }
}

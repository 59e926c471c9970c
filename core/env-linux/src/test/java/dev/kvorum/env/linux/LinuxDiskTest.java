package dev.kvorum.env.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.NativeText;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinuxDiskTest {
  @TempDir Path directory;
  private final Disk disk = new LinuxDisk();

  @Test
  void aMapShowsWhatIsWrittenAfterItWasMadeAndMayReachPastTheEnd() throws Exception {
    try (DiskFile file = disk.open(directory.resolve("f"), Disk.OpenMode.CREATE_NEW)) {
      file.write(bytes("abc"), 0);
      try (DiskFile.Mapping map = file.map(1 << 20)) {
        assertThat(map.getByte(1)).isEqualTo((byte) 'b');
        file.resize(8192);
        file.write(bytes("z"), 8191);
        assertThat(map.getByte(8191)).isEqualTo((byte) 'z');
        assertThat(map.getByte(4096)).isZero();
      }
      assertThat(file.size()).isEqualTo(8192);
    }
  }

  @Test
  void nothingWrittenLiesBehindTheWrittenSize() throws Exception {
    try (DiskFile file = disk.open(directory.resolve("f"), Disk.OpenMode.CREATE_NEW)) {
      assertThat(file.writtenSize()).isZero();
      file.allocate(64 << 20);
      for (long at : new long[] {0, 9 << 20, 40 << 20, (64 << 20) - 1}) {
        file.write(bytes("x"), at);
        assertThat(file.writtenSize()).isBetween(at + 1, file.size());
        file.sync();
        assertThat(file.writtenSize()).isBetween(at + 1, file.size());
      }
    }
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
      file.sync();
      Process forget =
          new ProcessBuilder("dd", "of=" + path, "oflag=nocache", "conv=notrunc,fdatasync", "count=0").start();
      assumeTrue(forget.waitFor() == 0, "dd can do this");
      try (DiskFile.Mapping map = file.map(1 << 20)) {
        assumeTrue(!map.isAtHand(0, 1 << 20), "the file system forgets");
        assertThat(map.isAtHand(1 << 19, 1)).isFalse();
        map.getByte(1 << 19);
        assertThat(map.isAtHand(1 << 19, 1)).isTrue();
      }
    }
  }

  @Test
  void twoOpenersExcludeEachOtherByEitherLock() throws Exception {
    Path path = directory.resolve("locked");
    try (DiskFile first = disk.open(path, Disk.OpenMode.CREATE);
        DiskFile second = disk.open(path, Disk.OpenMode.WRITE)) {
      assertThat(first.tryFlock(true)).isTrue();
      assertThat(second.tryFlock(true)).isFalse();
      assertThat(second.tryFlock(false)).isFalse();
      assertThat(first.tryRecordLock()).isTrue();
      assertThat(second.tryRecordLock()).isFalse();
      first.close();
      assertThat(second.tryFlock(true)).isTrue();
      assertThat(second.tryRecordLock()).isTrue();
    }
  }

  @Test
  void aFlockIsHeldForAsLongAsTheFileIsMapped() throws Exception {
    Path path = directory.resolve("mapped");
    DiskFile first = disk.open(path, Disk.OpenMode.CREATE);
    first.write(bytes("abc"), 0);
    assertThat(first.tryFlock(true)).isTrue();
    DiskFile.Mapping readers = first.map(3);
    first.close();
    try (DiskFile second = disk.open(path, Disk.OpenMode.WRITE)) {
      assertThat(second.tryFlock(true)).as("somebody reads the map still").isFalse();
      assertThat(readers.getByte(0)).isEqualTo((byte) 'a');
      readers.close();
      assertThat(second.tryFlock(true)).isTrue();
    }
  }

  @Test
  void readingAClosedMapIsAnErrorAndNoCrash() throws Exception {
    try (DiskFile file = disk.open(directory.resolve("f"), Disk.OpenMode.CREATE_NEW)) {
      file.write(bytes("abc"), 0);
      DiskFile.Mapping map = file.map(3);
      map.close();
      assertThatThrownBy(() -> map.getByte(0)).isInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void allocationExtendsWithZerosAndResizeCuts() throws Exception {
    try (DiskFile file = disk.open(directory.resolve("f"), Disk.OpenMode.CREATE)) {
      file.allocate(100_000);
      assertThat(file.size()).isEqualTo(100_000);
      file.resize(10);
      assertThat(file.size()).isEqualTo(10);
      assertThatThrownBy(() -> file.readFully(ByteBuffer.allocate(11), 0)).isInstanceOf(java.io.EOFException.class);
    }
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
  void openModesRefuseWhatTheyMust() throws Exception {
    Path path = directory.resolve("f");
    assertThatThrownBy(() -> disk.open(path, Disk.OpenMode.READ)).isInstanceOf(NoSuchFileException.class);
    assertThatThrownBy(() -> disk.open(path, Disk.OpenMode.WRITE)).isInstanceOf(NoSuchFileException.class);
    disk.open(path, Disk.OpenMode.CREATE_NEW).close();
    assertThatThrownBy(() -> disk.open(path, Disk.OpenMode.CREATE_NEW)).isInstanceOf(FileAlreadyExistsException.class);
  }

  @Test
  void treesAreListedInOrderRenamedAndDeleted() throws Exception {
    Path tree = directory.resolve("tree");
    disk.createDirectories(tree.resolve("sub"));
    disk.open(tree.resolve("b"), Disk.OpenMode.CREATE).close();
    disk.open(tree.resolve("a"), Disk.OpenMode.CREATE).close();
    disk.syncDirectory(tree);
    assertThat(disk.list(tree)).containsExactly("a", "b", "sub");
    disk.rename(tree, directory.resolve("moved"));
    disk.deleteTree(directory.resolve("moved"));
    assertThat(disk.exists(directory.resolve("moved"))).isFalse();
    disk.deleteTree(directory.resolve("moved"));
    assertThat(disk.delete(directory.resolve("moved"))).isFalse();
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }
}

package dev.kvorum.env.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.env.DeviceView;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.testing.SeededTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What every [Disk] of the product must do.
abstract class DiskContract {
  @TempDir Path directory;
  final Disk disk;

  DiskContract(Disk disk) {
    this.disk = disk;
  }

  @BeforeEach
  void createDirectory() throws IOException {
    disk.createDirectories(directory);
  }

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

  /// The file is larger than the cache of the portable disk. It is written through one handle and read through another.
  @SeededTest
  void aMapAndReadsAgreeWithAnArrayAfterRandomWritesAndResizes(long seed) throws Exception {
    Random random = new Random(seed);
    ByteBuffer model = ByteBuffer.allocate(9 << 20).order(ByteOrder.LITTLE_ENDIAN);
    Path path = directory.resolve("f");
    try (DiskFile writer = disk.open(path, Disk.OpenMode.CREATE_NEW);
        DiskFile reader = disk.open(path, Disk.OpenMode.READ);
        DiskFile.Mapping map = reader.map(10L << 30)) {
      writer.resize(model.capacity());
      for (int i = 0; i < 1_000; i++) {
        int at = random.nextInt(3) * (4 << 20) + random.nextInt(1, 9) * 4096 - random.nextInt(12);
        byte[] data = new byte[random.nextInt(10_000)];
        switch (random.nextInt(40)) {
          case 0 -> {
            writer.resize(at);
            writer.resize(model.capacity());
            Arrays.fill(model.array(), at, model.capacity(), (byte) 0);
          }
          case 1, 2, 3, 4, 5, 6, 7, 8, 9 -> {
            if (random.nextInt(4) > 0) {
              random.nextBytes(data);
            }
            writer.write(ByteBuffer.wrap(data), at);
            model.put(at, data);
          }
          default -> assertSame(model.slice(at, data.length + Long.BYTES), reader, map, at);
        }
      }
    }
  }

  private static void assertSame(ByteBuffer expected, DiskFile file, DiskFile.Mapping map, long at) throws IOException {
    int length = expected.order(ByteOrder.LITTLE_ENDIAN).remaining();
    assertThat(map.getInt(at)).isEqualTo(expected.getInt(0));
    assertThat(map.getLong(at)).isEqualTo(expected.getLong(0));
    byte[] array = new byte[length + 1];
    map.copy(at, array, 1, length);
    assertThat(ByteBuffer.wrap(array, 1, length)).isEqualTo(expected);
    ByteBuffer buffer = ByteBuffer.allocate(length + 1);
    map.copy(at, buffer, 1, length);
    assertThat(buffer.slice(1, length)).isEqualTo(expected);
    ByteBuffer read = ByteBuffer.allocate(length);
    file.readFully(read, at);
    assertThat(read.flip()).isEqualTo(expected);
  }

  /// As the storage engine writes one page while readers use another.
  @Test
  void aReaderSeesAFinishedWriteAlthoughOthersReadDuringIt() throws Exception {
    AtomicBoolean done = new AtomicBoolean();
    try (DiskFile file = disk.open(directory.resolve("f"), Disk.OpenMode.CREATE_NEW);
        DiskFile.Mapping map = file.map(4096)) {
      file.resize(4096);
      CompletableFuture<Void> other =
          CompletableFuture.runAsync(
              () -> {
                while (!done.get()) {
                  map.getLong(0);
                }
              },
              task -> Thread.ofPlatform().start(task));
      try {
        for (long value = 0; value < 20_000; value++) {
          file.write(ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putLong(0, value), 0);
          assertThat(map.getLong(0)).isEqualTo(value);
        }
      } finally {
        done.set(true);
        other.join();
      }
    }
  }

  @Test
  void readersShareAFlockAndExcludeAWriter() throws Exception {
    Path path = directory.resolve("f");
    disk.open(path, Disk.OpenMode.CREATE).close();
    try (DiskFile first = disk.open(path, Disk.OpenMode.READ);
        DiskFile second = disk.open(path, Disk.OpenMode.READ);
        DiskFile writer = disk.open(path, Disk.OpenMode.WRITE)) {
      assertThat(first.tryFlock(false)).isTrue();
      assertThat(second.tryFlock(false)).isTrue();
      first.close();
      assertThat(writer.tryFlock(true)).isFalse();
      second.close();
      assertThat(writer.tryFlock(true)).isTrue();
    }
  }

  @Test
  void anOpenFileKeepsItsBytesAndItsLockWhenItsNameChanges() throws Exception {
    Path db = directory.resolve("db");
    try (DiskFile old = disk.open(db, Disk.OpenMode.CREATE);
        DiskFile copy = disk.open(directory.resolve("db.tmp"), Disk.OpenMode.CREATE);
        DiskFile.Mapping map = old.map(3)) {
      old.write(bytes("old"), 0);
      copy.write(bytes("n"), 0);
      assertThat(copy.tryFlock(true)).isTrue();
      disk.rename(copy.path(), db);
      assertThat(map.getByte(0)).isEqualTo((byte) 'o');
      try (DiskFile again = disk.open(db, Disk.OpenMode.WRITE)) {
        assertThat(again.size()).isOne();
        assertThat(again.tryFlock(true)).isFalse();
      }
    }
  }

  @Test
  void wrongNamesAndModesAreRefused() throws Exception {
    Path file = directory.resolve("a/f");
    assertThatThrownBy(() -> disk.open(file, Disk.OpenMode.CREATE)).isInstanceOf(NoSuchFileException.class);
    assertThatThrownBy(() -> disk.list(directory.resolve("a"))).isInstanceOf(NoSuchFileException.class);
    assertThatThrownBy(() -> disk.rename(file, directory.resolve("g"))).isInstanceOf(NoSuchFileException.class);
    disk.createDirectories(directory.resolve("a"));
    disk.open(file, Disk.OpenMode.CREATE).close();
    assertThatThrownBy(() -> disk.list(file)).isInstanceOf(NotDirectoryException.class);
    assertThatIOException().isThrownBy(() -> disk.createDirectories(file.resolve("below")));
    assertThatThrownBy(() -> disk.delete(directory.resolve("a"))).isInstanceOf(DirectoryNotEmptyException.class);
    DiskFile reader = disk.open(file, Disk.OpenMode.READ);
    assertThatThrownBy(() -> reader.write(bytes("x"), 0)).isInstanceOf(NonWritableChannelException.class);
    reader.close();
    assertThatThrownBy(reader::size).isInstanceOf(ClosedChannelException.class);
  }

  static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void aReadFromTheDeviceReturnsUnsyncedWritesAtAnyOffset() throws Exception {
    byte[] content = new byte[20_001];
    new Random(1).nextBytes(content);
    try (DiskFile file = disk.open(directory.resolve("f"), Disk.OpenMode.CREATE_NEW)) {
      file.write(ByteBuffer.wrap(content), 0);
      for (int from : new int[] {0, 1, 4095, 4096, 20_000}) {
        ByteBuffer read = ByteBuffer.allocate(Math.min(5_000, content.length - from));
        new DeviceView(file).readFully(read, from);
        assertThat(read.array()).isEqualTo(Arrays.copyOfRange(content, from, from + read.capacity()));
      }
      assertThat(file.readFromDevice(ByteBuffer.allocate(9), 20_000)).isOne();
      assertThat(file.readFromDevice(ByteBuffer.allocate(9), 20_001)).isEqualTo(-1);
    }
  }
}

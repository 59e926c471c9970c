package dev.kvorum.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Disk;
import dev.kvorum.env.Disks;
import dev.kvorum.raft.ConfState;
import dev.kvorum.raft.Snapshot;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.simdisk.Survival;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapStoreTest {
  @TempDir Path directory;
  private final Disk disk = Disks.ofThisMachine();
  private SnapStore store;

  @BeforeEach
  void open() {
    store = new SnapStore(disk, directory);
  }

  private static Snapshot snapshot(long term, long index) {
    return new Snapshot(Bytes.utf8("{}" + index), ConfState.of(List.of(1L), List.of()), index, term);
  }

  @Test
  void filesAreNamedByTermAndIndex() throws Exception {
    store.save(snapshot(2, 0x33));
    store.save(snapshot(3, 0x20));
    store.save(snapshot(2, 0x34));
    store.save(Snapshot.EMPTY);
    assertThat(disk.list(directory)).containsExactly(
        "0000000000000002-0000000000000033.snap",
        "0000000000000002-0000000000000034.snap",
        "0000000000000003-0000000000000020.snap");
    assertThat(SnapFiles.read(disk, directory.resolve(SnapStore.fileName(3, 0x20)))).isEqualTo(snapshot(3, 0x20));
  }

  @Test
  void aChangedFileIsRefused() throws Exception {
    store.save(snapshot(2, 20));
    Path file = directory.resolve(SnapStore.fileName(2, 20));
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 1] ^= 1;
    Files.write(file, bytes);
    assertThatExceptionOfType(CorruptionException.class)
        .isThrownBy(() -> SnapFiles.read(disk, file))
        .withMessageContaining("snap: crc mismatch");
  }

  @Test
  void receivedDatabasesAppearWholeOrNotAtAll() throws Exception {
    try (SnapStore.Receipt abandoned = store.receiveDatabase(0x1a)) {
      abandoned.write(ByteBuffer.wrap(new byte[100]));
    }
    assertThat(disk.list(directory)).isEmpty();
    try (SnapStore.Receipt receipt = store.receiveDatabase(0x1a)) {
      receipt.write(ByteBuffer.wrap(new byte[] {1, 2}));
      receipt.write(ByteBuffer.wrap(new byte[] {3}));
      assertThat(receipt.keep()).isEqualTo(store.databaseFile(0x1a));
    }
    try (SnapStore.Receipt again = store.receiveDatabase(0x1a)) {
      again.keep();
    }
    assertThat(disk.list(directory)).containsExactly("000000000000001a.snap.db");
    assertThat(Files.readAllBytes(store.databaseFile(0x1a))).containsExactly(1, 2, 3);
  }

  @Test
  void aDatabaseReachesTheDiskWhileItIsReceived() throws Exception {
    SimDisk simulated = new SimDisk();
    Path snap = Path.of("/");
    SnapStore.Receipt receipt = new SnapStore(simulated, snap).receiveDatabase(1);
    simulated.syncDirectory(snap);
    while (receipt.size() <= 2L * SnapStore.UNSYNCED_BYTES_MAX) {
      receipt.write(ByteBuffer.allocate(100_000));
    }
    simulated.losePower();
    simulated.restart(Survival.NOTHING, new SplittableRandom(0));
    int durable = simulated.contents(snap.resolve(simulated.list(snap).getFirst())).length;
    assertThat(receipt.size() - durable).isLessThan(SnapStore.UNSYNCED_BYTES_MAX);
  }

  @Test
  void housekeepingTouchesOnlyItsOwn() throws Exception {
    for (String name : List.of("db", "db.tmp123", "tmp42", "0000000000000005.snap.db", "0000000000000009.snap.db")) {
      Files.write(directory.resolve(name), new byte[1]);
    }
    for (int i = 1; i <= 4; i++) {
      store.save(snapshot(1, i));
    }
    assertThat(store.removeTemporaries()).containsExactly("db.tmp123", "tmp42");
    assertThat(store.releaseDatabasesBefore(9)).containsExactly("0000000000000005.snap.db");
    assertThat(store.purge(0, 4)).isEmpty();
    assertThat(store.purge(1, 1)).as("the newer ones never came into force").isEmpty();
    assertThat(store.purge(3, 4)).containsExactly("0000000000000001-0000000000000001.snap");
    assertThat(disk.list(directory)).hasSize(5).contains("db", "0000000000000009.snap.db");
  }

  /// While the log hangs, any number may come before the first is put in place.
  @Test
  void receivedDatabasesAreNotPurgedByTheirNumber() throws Exception {
    for (int i = 1; i <= 9; i++) {
      Files.write(store.databaseFile(i), new byte[1]);
    }
    assertThat(store.purge(5, 9)).isEmpty();
  }
}

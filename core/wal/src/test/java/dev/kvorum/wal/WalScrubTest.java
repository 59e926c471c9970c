package dev.kvorum.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.HardState;
import dev.kvorum.simdisk.Fault;
import dev.kvorum.simdisk.Faults;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.testing.SeededTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WalScrubTest {
  private static final Path DIRECTORY = Path.of("/member/wal");

  private final SimDisk disk = new SimDisk();
  @AutoClose private Wal wal;

  @BeforeEach
  void create() throws IOException {
    disk.createDirectories(Path.of("/member"));
    wal = Wal.create(disk, DIRECTORY, new WalMetadata(1, 2), new WalOptions(4096, 4096, false));
    for (int i = 0; i < 10; i++) {
      append(1000);
      wal.sync();
    }
  }

  private void append(int bytes) throws IOException {
    long index = wal.lastIndex() + 1;
    Entry entry = Entry.normal(1, index, Bytes.utf8("x".repeat(bytes)));
    wal.append(new HardState(1, 1, index), List.of(entry));
  }

  private void scrub() throws IOException {
    WalScrub pass = new WalScrub(disk, DIRECTORY, wal::syncedExtent);
    while (!pass.isDone()) {
      pass.step(500);
    }
  }

  private Path segment(int number) throws IOException {
    return DIRECTORY.resolve(SegmentName.list(disk, DIRECTORY).get(number).file());
  }

  @SeededTest
  void appendsCutsAndPurgesBetweenStepsAreNoDamage(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    long bytes = 0;
    for (int i = 0; i < 200; i++) {
      WalScrub pass = new WalScrub(disk, DIRECTORY, wal::syncedExtent);
      while (!pass.isDone()) {
        bytes += pass.step(random.nextInt(1, 3000));
        append(random.nextInt(1, 1 << random.nextInt(4, 14)));
        if (random.nextBoolean()) {
          wal.sync();
        }
        if (random.nextInt(10) == 0) {
          wal.releaseTo(wal.lastIndex());
          WalReading.purge(disk, DIRECTORY, 2);
        }
      }
    }
    assertThat(bytes).isPositive();
  }

  @Test
  void aChangedByteIsFoundInEachSegment() throws IOException {
    for (int number = 0; number <= wal.syncedExtent().lastSequence(); number++) {
      disk.rot(segment(number), 1600, 1);
      assertThatThrownBy(this::scrub).hasMessageContainingAll("crc mismatch", segment(number).toString());
      disk.rot(segment(number), 1600, 1);
    }
  }

  @Test
  void zerosInPlaceOfSyncedRecordsAreNoTornTail() throws IOException {
    try (DiskFile last = disk.open(segment(2), Disk.OpenMode.WRITE)) {
      last.write(ByteBuffer.allocate(2048), 1536);
    }

    assertThatThrownBy(this::scrub).hasMessageContaining("a synced record is damaged");
  }

  @Test
  void aMissingSegmentIsFound() throws IOException {
    disk.delete(segment(0));

    assertThatThrownBy(this::scrub).hasMessageContaining("a segment is missing");
  }

  @Test
  void obsoleteSegmentsMayBeDamagedOrMissing() throws IOException {
    WalScrub begun = new WalScrub(disk, DIRECTORY, wal::syncedExtent);
    wal.releaseTo(wal.lastIndex());
    assertThat(wal.syncedExtent().firstSequence()).isEqualTo(2);
    disk.rot(segment(0), 1600, 1);
    disk.delete(segment(1));

    scrub();
    while (!begun.isDone()) {
      begun.step(500);
    }
  }

  @Test
  void aReadErrorIsDamageIfItRepeatsWhileTheDeviceWorks() throws IOException {
    AtomicInteger failures = new AtomicInteger(1);
    disk.faults(
        (number, kind, path, bytes) -> bytes > 1 && failures.getAndDecrement() > 0 ? Fault.IO_ERROR : Fault.NONE);
    scrub();

    failures.set(2);
    assertThatThrownBy(this::scrub).isInstanceOf(CorruptionException.class).hasMessageStartingWith("read error");

    disk.faults((number, kind, path, bytes) -> bytes > 0 ? Fault.IO_ERROR : Fault.NONE);
    assertThatThrownBy(this::scrub).isInstanceOf(IOException.class).isNotInstanceOf(CorruptionException.class);
    disk.faults(Faults.NONE);
  }
}

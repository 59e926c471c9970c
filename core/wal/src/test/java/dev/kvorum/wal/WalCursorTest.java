package dev.kvorum.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntrySize;
import dev.kvorum.raft.HardState;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.testing.SeededTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WalCursorTest {
  private static final Path DIRECTORY = Path.of("/member/wal");

  private final SimDisk disk = new SimDisk();
  /// Entry `i` is at `i - 1`.
  private final List<Entry> log = new ArrayList<>();
  private long term = 1;
  @AutoClose private Wal wal;
  private WalCursor cursor;

  @BeforeEach
  void create() throws IOException {
    disk.createDirectories(Path.of("/member"));
    wal = Wal.create(disk, DIRECTORY, new WalMetadata(1, 2), new WalOptions(4096, 4096, false));
    cursor = new WalCursor(disk, DIRECTORY, wal::syncedExtent, index -> log.get((int) index - 1).term());
  }

  private void append(int count, int bytes) throws IOException {
    for (int i = 0; i < count; i++) {
      log.add(Entry.normal(term, log.size() + 1, Bytes.utf8("x".repeat(bytes))));
      wal.append(new HardState(term, 1, 0), List.of(log.getLast()));
      wal.sync();
    }
  }

  @SeededTest
  void itReadsTheFinalEntriesWhileTheLogGrowsAndItsTailIsOverwritten(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    append(1, 10);
    int committed = 1;
    int next = 1;
    for (int round = 0; round < 500; round++) {
      if (random.nextInt(4) == 0) {
        log.subList(random.nextInt(committed, log.size() + 1), log.size()).clear();
        term++;
      }
      append(random.nextInt(1, 8), random.nextInt(1 << random.nextInt(4, 14)));
      committed = random.nextInt(committed, log.size() + 1);
      if (next > committed || random.nextInt(10) == 0) {
        next = random.nextInt(1, committed + 1);
      }
      int bytesMax = random.nextInt(3_000);

      List<Entry> entries = cursor.read(next, committed + 1, bytesMax);

      assertThat(entries).isNotEmpty().isEqualTo(log.subList(next - 1, next - 1 + entries.size()));
      assertThat(entries.getLast().index()).isLessThanOrEqualTo(committed);
      assertThat(entries.size() == 1 || EntrySize.encoded(entries) <= bytesMax).isTrue();
      next += entries.size();
    }
  }

  @Test
  void aPurgeKeepsTheWantedEntriesUpToItsLimit() throws IOException {
    append(40, 1_000);
    wal.releaseTo(40);

    assertThat(WalReading.purge(disk, DIRECTORY, 1, 10, 100)).hasSize(2);
    assertThat(cursor.read(10, 11, 0)).containsExactly(log.get(9));

    WalReading.purge(disk, DIRECTORY, 1, 10, 5);
    assertThat(SegmentName.list(disk, DIRECTORY)).hasSize(5);
    assertThatThrownBy(() -> cursor.read(10, 11, 0)).hasMessage("wal: entry 10 not found");
  }

  private void damageFirstEntry() throws IOException {
    Path first = DIRECTORY.resolve(SegmentName.list(disk, DIRECTORY).getFirst().file());
    try (DiskFile file = disk.open(first, Disk.OpenMode.WRITE)) {
      file.write(ByteBuffer.wrap(new byte[] {'y'}), 500);
    }
  }

  @Test
  void repeatedEntriesAreNotSearchedFromTheStartOfTheirSegment() throws IOException {
    append(10, 1_000);
    for (int index = 1; index <= 6; index++) {
      assertThat(cursor.read(index, 11, 0)).containsExactly(log.get(index - 1));
    }
    damageFirstEntry();

    assertThat(cursor.read(2, 11, 0)).containsExactly(log.get(1));
  }

  @Test
  void aDamagedEntryIsNotReturned() throws IOException {
    append(10, 1_000);
    damageFirstEntry();

    assertThatThrownBy(() -> cursor.read(1, 11, 0)).isInstanceOf(CorruptionException.class);
  }
}

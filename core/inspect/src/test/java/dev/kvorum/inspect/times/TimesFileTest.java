package dev.kvorum.inspect.times;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.inspectpb.RevisionTime;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TimesFileTest {
  private static final long START = 1_800_000_000_000L;
  private static final Path PATH = Path.of("/member/revision-times");

  private final Disk disk = new MemoryDisk();

  @BeforeEach
  void createDirectory() throws IOException {
    disk.createDirectories(Path.of("/member"));
  }

  private TimesFile file() {
    return new TimesFile(disk, PATH, 7, 8);
  }

  private void saveRevisions2To4() {
    TimesFile file = file();
    SpanList spans = SpanList.EMPTY;
    for (int revision = 2; revision <= 4; revision++) {
      spans = spans.plus(new Span(revision, START, START + revision));
      file.save(spans);
    }
  }

  /// The cluster is written in every second, so the revision tells the second.
  @Test
  void theFileStaysBoundedFor90DaysAndRecentTimesStayPrecise() throws IOException {
    long seconds = Duration.ofDays(90).toSeconds();
    TimeKeeping keeping = new TimeKeeping(SpanList.EMPTY, START);
    TimesFile file = file();
    for (long second = 1; second <= seconds; second++) {
      long now = START + 1_000 * second;
      keeping.reached(second, now);
      keeping.confirmed(second, now, now);
      if (second % 10_000 == 0 || second == seconds) {
        file.save(keeping.spans());
        assertThat(disk.size(PATH)).isLessThan(2 << 20);
      }
    }
    RevisionTimes times = new TimeKeeping(file().load(), START + 1_000 * seconds).timesUpTo(seconds);
    for (long age = 0; age < seconds - 1; age += 1 + age / 10) {
      RevisionTime time = times.timeOf(seconds - age).orElseThrow();
      long written = START + 1_000 * (seconds - age);
      long width = time.getLatestMillis() - time.getEarliestMillis();
      assertThat(written).isBetween(time.getEarliestMillis() - Span.PRECISION_MILLIS, time.getLatestMillis());
      assertThat(width).as("at an age of %d s", age).isLessThanOrEqualTo(age < 3 * 3_600 ? 0 : 1_000 * age / 2_000);
    }
  }

  @Test
  void eachDamagedByteLosesOnlyTheSpansFromItsRecordOn() throws IOException {
    saveRevisions2To4();
    assertThat(file().load().get(2)).isEqualTo(new Span(4, START, START + 4));
    for (int at = 0; at < 4 * 28; at++) {
      saveRevisions2To4();
      try (DiskFile file = disk.open(PATH, Disk.OpenMode.WRITE)) {
        ByteBuffer one = ByteBuffer.allocate(1);
        file.readFully(one, at);
        file.write(ByteBuffer.wrap(new byte[] {(byte) ~one.get(0)}), at);
      }
      assertThat(file().load().size()).isEqualTo(Math.max(0, at / 28 - 1));
    }
  }

  @Test
  void aCutOrDeletedFileIsWrittenAnew() throws IOException {
    saveRevisions2To4();
    try (DiskFile cut = disk.open(PATH, Disk.OpenMode.WRITE)) {
      cut.resize(cut.size() - 1);
    }
    TimesFile file = file();
    SpanList spans = file.load().plus(new Span(9, START, START + 9));
    file.save(spans);
    assertThat(file().load().size()).isEqualTo(3);

    disk.delete(PATH);
    file.save(spans.plus(new Span(10, START, START + 10)));
    assertThat(file().load().size()).isEqualTo(4);
  }

  @Test
  void theFileOfAnotherClusterOrMemberIsIgnored() {
    saveRevisions2To4();

    assertThat(new TimesFile(disk, PATH, 6, 8).load().size()).isZero();
    assertThat(new TimesFile(disk, PATH, 7, 9).load().size()).isZero();
  }
}

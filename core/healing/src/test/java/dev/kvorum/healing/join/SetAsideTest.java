package dev.kvorum.healing.join;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Clock;
import dev.kvorum.env.Disk;
import dev.kvorum.env.MemoryDisk;
import dev.kvorum.env.ThreadLoops;
import dev.kvorum.env.World;
import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SetAsideTest {
  private static final Path DATA = Path.of("/data");

  private final MemoryDisk disk = new MemoryDisk();
  private final MemberConfig config =
      MemberConfig.of("m", DATA).withHealing(options -> options.withSetAside(3, Duration.ofSeconds(10).toNanos()));
  private final TestClock clock = new TestClock();

  private static final class TestClock implements Clock {
    long seconds;
    long wallOffsetSeconds = 86_400;

    @Override
    public long nanos() {
      return Duration.ofSeconds(seconds).toNanos();
    }

    @Override
    public long wallMillis() {
      return (seconds + wallOffsetSeconds) * 1000;
    }
  }

  /// As a process that has just started sees it.
  private SetAside open(MemberConfig member) {
    return new SetAside(new World(clock, disk, new ThreadLoops(1), new SplittableRandom(1)), member);
  }

  private void create(Path directory, String name) throws IOException {
    disk.createDirectories(directory);
    disk.open(directory.resolve(name), Disk.OpenMode.CREATE).close();
  }

  private Path moveData(MemberConfig member) throws IOException {
    create(member.snapDir(), "db");
    return open(member).move();
  }

  @Test
  void theBackoffDoublesAndTheLimitHoldsUntilAnOperatorRemovesADirectory() throws IOException {
    for (int backoff : List.of(10, 20)) {
      moveData(config);
      clock.seconds += backoff - 1;
      assertThat(open(config).obstacle()).asString().contains("less than " + backoff + "s ago");
      clock.seconds++;
      assertThat(open(config).obstacle()).isNull();
    }
    Path third = moveData(config);
    clock.seconds += 1_000_000;
    assertThat(open(config).obstacle()).asString().contains("holds 3 directories");
    disk.deleteTree(third);
    assertThat(open(config).obstacle()).isNull();
  }

  @Test
  void plannedEntriesCountNeitherTowardsTheLimitNorTowardsTheBackoff() throws IOException {
    moveData(config);
    clock.seconds += 10;
    for (int i = 0; i < 3; i++) {
      create(config.snapDir(), "db");
      open(config).movePlanned();
      assertThat(open(config).obstacle()).isNull();
    }
    assertThat(open(config).count()).isEqualTo(4);
    moveData(config);
    assertThat(open(config).obstacle()).asString().contains("less than 20s ago");
  }

  @Test
  void aClockThatWasSetBackCostsOneBackoff() throws IOException {
    moveData(config);
    clock.wallOffsetSeconds = 0;
    SetAside setAside = open(config);
    assertThat(setAside.obstacle()).isNotNull();
    clock.seconds += 10;
    assertThat(setAside.obstacle()).isNull();
  }

  @Test
  void anInterruptedMoveOfASeparateWalIsFinishedUnderTheSameName() throws IOException {
    Path wal = Path.of("/wal");
    String entry = "set-aside/1-19700101T000000Z";
    disk.createDirectories(DATA.resolve(entry));
    create(wal.resolve(entry), "0.wal");
    create(wal, "1.wal");
    create(wal, "notes");
    assertThat(open(config).count()).isZero();

    assertThat((Object) moveData(config.withWalDir(wal))).isEqualTo(DATA.resolve(entry));
    assertThat(disk.list(wal)).containsExactly("notes", "set-aside");
    assertThat(disk.list(wal.resolve(entry))).containsExactly("0.wal", "1.wal");
    assertThat(disk.list(DATA.resolve(entry + "/member/snap"))).containsExactly("db");
  }
}

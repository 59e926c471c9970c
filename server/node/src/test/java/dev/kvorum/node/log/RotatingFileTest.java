package dev.kvorum.node.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.kvorum.env.NativeText;
import dev.kvorum.testing.Await;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class RotatingFileTest {
  private static final byte[] MEGABYTE = "x".repeat(1024 * 1024 - 1).concat("\n").getBytes(StandardCharsets.UTF_8);

  @TempDir Path directory;
  private final SetClock clock = new SetClock();

  private static final class SetClock extends Clock {
    private Instant now = Instant.parse("2026-01-31T09:15:04.123Z");

    @Override
    public ZoneId getZone() {
      return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
      return this;
    }

    @Override
    public Instant instant() {
      return now;
    }
  }

  private List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  private RotatingFile open(int backups, int days, boolean compress) throws IOException {
    Rotation rotation = new Rotation(1, days, backups, false, compress);
    return new RotatingFile(directory.resolve("etcd.log"), rotation, clock, Runnable::run);
  }

  @Test
  void aFullFileIsPutAsideUnderItsTime() throws IOException {
    try (RotatingFile file = open(0, 0, false)) {
      file.write(ByteBuffer.wrap(MEGABYTE));
      assertThat(names()).containsExactly("etcd.log");
      file.write(ByteBuffer.wrap("more\n".getBytes(StandardCharsets.UTF_8)));
    }
    assertThat(names()).containsExactly("etcd-2026-01-31T09-15-04.123.log", "etcd.log");
    assertThat(Files.readString(directory.resolve("etcd.log"))).isEqualTo("more\n");
    assertThat(directory.resolve("etcd-2026-01-31T09-15-04.123.log")).hasSize(MEGABYTE.length);
  }

  @Test
  void anExistingFileIsGoneOnWith() throws IOException {
    Files.writeString(directory.resolve("etcd.log"), "before\n");
    try (RotatingFile file = open(0, 0, false)) {
      file.write(ByteBuffer.wrap("after\n".getBytes(StandardCharsets.UTF_8)));
    }
    assertThat(Files.readString(directory.resolve("etcd.log"))).isEqualTo("before\nafter\n");
  }

  @Test
  void oldFilesAreRemovedByNumberAndStrangersStay() throws IOException {
    Files.writeString(directory.resolve("etcd-notes.log"), "mine");
    try (RotatingFile file = open(2, 0, false)) {
      for (int i = 0; i < 5; i++) {
        file.write(ByteBuffer.wrap(MEGABYTE));
        clock.now = clock.now.plusSeconds(1);
      }
    }
    assertThat(names())
        .containsExactly(
            "etcd-2026-01-31T09-15-07.123.log", "etcd-2026-01-31T09-15-08.123.log", "etcd-notes.log", "etcd.log");
  }

  @Test
  void oldFilesAreRemovedByAge() throws IOException {
    try (RotatingFile file = open(0, 3, false)) {
      for (int i = 0; i < 6; i++) {
        file.write(ByteBuffer.wrap(MEGABYTE));
        clock.now = clock.now.plus(Duration.ofDays(1));
      }
    }
    assertThat(names()).hasSize(5);
  }

  @Test
  void filesPutAsideCanBeGzipped() throws IOException {
    try (RotatingFile file = open(0, 0, true)) {
      file.write(ByteBuffer.wrap(MEGABYTE));
      file.write(ByteBuffer.wrap(MEGABYTE));
    }
    assertThat(names()).containsExactly("etcd-2026-01-31T09-15-04.123.log.gz", "etcd.log");
    Path packed = directory.resolve("etcd-2026-01-31T09-15-04.123.log.gz");
    try (InputStream in = new GZIPInputStream(Files.newInputStream(packed))) {
      assertThat(in.readAllBytes()).isEqualTo(MEGABYTE);
    }
  }

  /// Opening a FIFO blocks until it has a writer, so this compression takes as long as the test wants.
  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs mkfifo")
  void linesAreWrittenWhileAnOldFileIsCompressed() throws Exception {
    Path slow = directory.resolve("etcd-2026-01-01T00-00-00.000.log");
    assertThat(new ProcessBuilder("mkfifo", slow.toString()).start().waitFor()).isZero();
    try (RotatingFile file =
        new RotatingFile(directory.resolve("etcd.log"), new Rotation(1, 0, 0, false, true), clock)) {
      assertTimeoutPreemptively(
          Duration.ofSeconds(20),
          () -> {
            file.write(ByteBuffer.wrap(MEGABYTE));
            file.write(ByteBuffer.wrap("more\n".getBytes(StandardCharsets.UTF_8)));
            Files.writeString(slow, "old\n");
            Await.until("compression", () -> names().stream().filter(name -> !name.endsWith(".gz")).count() <= 1);
          });
    }
    assertThat(directory.resolve("etcd.log")).hasContent("more\n");
    assertThat(names()).hasSize(3);
  }

  @Test
  void aCompressionThatACrashHasInterruptedIsRepeatedAtTheStart() throws IOException {
    String old = "etcd-2026-01-01T00-00-00.000.log";
    for (String leftover : List.of(".gz.tmp", ".gz")) {
      Files.write(directory.resolve(old), MEGABYTE);
      Files.writeString(directory.resolve(old + leftover), "half");

      open(1, 0, true).close();

      assertThat(names()).containsExactly(old + ".gz", "etcd.log");
      try (InputStream in = new GZIPInputStream(Files.newInputStream(directory.resolve(old + ".gz")))) {
        assertThat(in.readAllBytes()).isEqualTo(MEGABYTE);
      }
    }
  }

  @Test
  void aStopLeavesAnOldFileAsItIs() throws IOException {
    List<Runnable> later = new ArrayList<>();
    try (RotatingFile file =
        new RotatingFile(directory.resolve("etcd.log"), new Rotation(1, 0, 0, false, true), clock, later::add)) {
      file.write(ByteBuffer.wrap(MEGABYTE));
      file.write(ByteBuffer.wrap(MEGABYTE));
    }
    later.forEach(Runnable::run);

    assertThat(names()).containsExactly("etcd-2026-01-31T09-15-04.123.log", "etcd.log");
  }

  @Test
  void aFullFileThatCannotBePutAsideIsGoneOnWith() throws IOException {
    Path blocked = directory.resolve("etcd-2026-01-31T09-15-04.123.log");
    Files.createDirectories(blocked.resolve("in the way"));
    try (RotatingFile file = open(0, 0, false)) {
      file.write(ByteBuffer.wrap(MEGABYTE));
      file.write(ByteBuffer.wrap(MEGABYTE));
      assertThat(directory.resolve("etcd.log")).hasSize(2L * MEGABYTE.length);
      clock.now = clock.now.plusSeconds(1);
      file.write(ByteBuffer.wrap(MEGABYTE));
    }
    assertThat(directory.resolve("etcd.log")).hasSize(MEGABYTE.length);
    assertThat(directory.resolve("etcd-2026-01-31T09-15-05.123.log")).hasSize(2L * MEGABYTE.length);
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs file names that are not UTF-8")
  void theNextFileHasTheRightsOfTheLastAndTheBytesOfItsName() throws IOException {
    Path path = directory.resolve(NativeText.name("donn\uDCE9es.log"));
    try (RotatingFile file = new RotatingFile(path, new Rotation(1, 0, 1, false, true), clock, Runnable::run)) {
      assertThat(Files.getPosixFilePermissions(path)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r-----"));
      for (int i = 0; i < 3; i++) {
        file.write(ByteBuffer.wrap(MEGABYTE));
        clock.now = clock.now.plusSeconds(1);
      }
    }
    Path packed = directory.resolve(NativeText.name("donn\uDCE9es-2026-01-31T09-15-06.123.log.gz"));
    assertThat(names()).hasSize(2);
    assertThat(List.of(path, packed))
        .allSatisfy(
            file ->
                assertThat(Files.getPosixFilePermissions(file))
                    .isEqualTo(PosixFilePermissions.fromString("rw-r-----")));
  }
}

package dev.kvorum.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReloadedFilesTest {
  @TempDir Path directory;

  private final AtomicInteger understood = new AtomicInteger();
  private Path first;
  private Path second;

  @BeforeEach
  void write() throws IOException {
    first = Files.writeString(directory.resolve("first"), "a");
    second = Files.writeString(directory.resolve("second"), "1");
  }

  private static String text(byte[] content) {
    return new String(content, StandardCharsets.UTF_8);
  }

  private String join(List<byte[]> contents) throws IOException {
    understood.incrementAndGet();
    String all = text(contents.get(0)) + text(contents.get(1));
    if (all.contains("?")) {
      throw new IOException("half written");
    }
    return all;
  }

  private ReloadedFiles<String> reread() throws IOException {
    return new ReloadedFiles<>(List.of(first, second), this::join);
  }

  @Test
  void everyChangeIsSeenAtOnceHoweverSmall() throws Exception {
    ReloadedFiles<String> files = reread();
    for (int i = 0; i < 100; i++) {
      String one = String.valueOf((char) ('b' + i % 20));
      Files.writeString(first, one);
      assertThat(files.get()).isEqualTo(one + "1");
    }
  }

  @Test
  void whatHasNotChangedIsNotUnderstoodAgain() throws Exception {
    ReloadedFiles<String> files = reread();
    for (int i = 0; i < 10; i++) {
      files.get();
    }
    Files.setLastModifiedTime(first, FileTime.from(Instant.now().minus(Duration.ofHours(1))));
    assertThat(files.get()).isEqualTo("a1");
    assertThat(understood).hasValue(1);
  }

  @Test
  void aFileThatIsHalfWrittenOrGoneLeavesTheOldOneInForce() throws Exception {
    ReloadedFiles<String> files = reread();
    Files.writeString(first, "?");
    assertThat(files.get()).isEqualTo("a1");
    Files.delete(first);
    assertThat(files.get()).isEqualTo("a1");
    Files.writeString(second, "2");
    assertThat(files.get()).isEqualTo("a1");
    Files.writeString(first, "b");
    assertThat(files.get()).isEqualTo("b2");
  }

  @Test
  void atTheStartWhatIsWrongIsAnErrorThatNamesTheFiles() throws Exception {
    Files.writeString(first, "?");
    assertThatThrownBy(this::reread).hasMessage("half written (" + first + ", " + second + ")");
    Files.delete(first);
    assertThatThrownBy(this::reread).hasMessage("open " + first + ": no such file or directory");
  }
}

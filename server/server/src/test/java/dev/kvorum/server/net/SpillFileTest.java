package dev.kvorum.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.env.RealWorld;
import dev.kvorum.member.request.ClientId;
import dev.kvorum.member.request.MemoryBudget;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class SpillFileTest {
  private static final int MEBIBYTE = 1 << 20;

  @TempDir Path directory;
  private final Queue<Runnable> worker = new ArrayDeque<>();

  private static SpillFile.Entry write(SpillFile file, byte[] bytes) {
    SpillFile.Entry entry = file.open(new ClientId("client", "1"), Runnable::run);
    assertThat(entry.tryAppend(Encoded.wrap(bytes), isWritten -> assertThat(isWritten).isTrue())).isTrue();
    return entry;
  }

  private long sizeAfterWork() throws IOException {
    while (!worker.isEmpty()) {
      worker.remove().run();
    }
    long size = 0;
    try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors) {
        try {
          size += Files.readSymbolicLink(descriptor).startsWith(directory.toRealPath()) ? Files.size(descriptor) : 0;
        } catch (NoSuchFileException closed) {
          // it belonged to another thread
        }
      }
    }
    return size;
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "the file has no name, and is found in /proc")
  void theFileShrinksWhileAnEntryRemainsAndAClosedEntryIsStillRead() throws IOException {
    SpillFile file = new SpillFile(directory, new MemoryBudget(64 << 20), Long.MAX_VALUE, worker::add, RealWorld.CLOCK);
    byte[] bytes = new byte[MEBIBYTE];
    new SplittableRandom(1).nextBytes(bytes);
    SpillFile.Entry slow = write(file, bytes);
    SpillFile.Entry second = write(file, bytes);
    SpillFile.Entry third = write(file, bytes);
    assertThat(sizeAfterWork()).isEqualTo(3 * MEBIBYTE);

    List<byte[]> read = new ArrayList<>();
    third.close();
    second.read(0, MEBIBYTE, read::add);
    second.close();

    assertThat(sizeAfterWork()).isEqualTo(MEBIBYTE);
    assertThat(read).containsExactly(bytes);
    slow.close();
    assertThat(sizeAfterWork()).isZero();
  }
}

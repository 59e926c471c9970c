package dev.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HealingFlagsTest {
  @TempDir Path directory;

  @Test
  void aListWithAnOldAddressIsRefusedOnlyWithoutData() throws IOException {
    TypedInput input =
        new TypedInput(
            List.of("--self-heal", "--name=a", "--data-dir=" + directory, "--initial-cluster=a=http://old:2380"));
    Path wal = Files.createDirectories(directory.resolve("member/wal"));
    assertThat(input.read(directory)).isNotInstanceOf(StartRequest.Serve.class);

    Files.createFile(wal.resolve("0000000000000000-0000000000000000.wal"));

    assertThat(input.read(directory))
        .isInstanceOfSatisfying(
            StartRequest.Serve.class,
            serve -> assertThat(serve.notes()).anyMatch(note -> note.message().contains("correct --initial-cluster")));
  }
}

package dev.kvorum.member.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Disks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckedFileTest {
  @Test
  void theLastContentIsReadAndEachChangedByteOrCutShows(@TempDir Path directory) throws IOException {
    CheckedFile file = new CheckedFile(Disks.ofThisMachine(), directory.resolve("f"));
    file.write(new byte[9]);
    Files.writeString(directory.resolve("f.tmp"), "left by a crash");
    file.write(new byte[] {1, 2, 3});
    assertThat(file.read()).containsExactly(1, 2, 3);
    byte[] sound = Files.readAllBytes(file.path());
    for (int i = 0; i < sound.length; i++) {
      byte[] changed = sound.clone();
      changed[i]++;
      for (byte[] damaged : List.of(changed, Arrays.copyOf(sound, i))) {
        Files.write(file.path(), damaged);
        assertThatThrownBy(file::read).isInstanceOf(CorruptionException.class);
      }
    }
  }
}

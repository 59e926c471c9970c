package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ChildCommandTest {
  @TempDir private Path directory;

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "the JDK passes only text to a process")
  void anyBytesReachTheCommand() throws IOException {
    Path seen = directory.resolve("seen");
    String word = "a 'é' \"$HOME\" %s \\n \udcff\n\n";
    assertThat(
            ChildCommand.run(
                List.of("sh", "-c", "printf %s \"$VALUE$1\" > \"$2\"; exit 3", "sh", word, seen.toString()),
                Map.of("VALUE", word)))
        .isEqualTo(new ChildCommand.Ending(3, "exit status 3"));
    assertThat(NativeText.decode(Files.readAllBytes(seen))).isEqualTo(word + word);
  }

  @Test
  void aCommandThatThereIsNotIsNamed() {
    assertThat(ChildCommand.run(List.of("no-such-command"), Map.of()).failure())
        .isEqualTo("exec: \"no-such-command\": executable file not found in $PATH");
  }
}

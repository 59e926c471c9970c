package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "finds orphans through /proc")
class ProcessTreeTest {
  /// Prints the IDs of a child without an environment and of an orphan.
  private static final String SCRIPT = "env -i sleep 60 & echo $!; echo $(sleep 60 >/dev/null & echo $!); wait";

  @Test
  void childrenAndOrphansAreEndedAndOtherProcessesAreNot() throws Exception {
    String key = "job/" + ProcessHandle.current().pid();
    Process command = start(key, "sh", "-c", SCRIPT);
    Process other = start(key + "0", "sleep", "60");
    try (BufferedReader output = command.inputReader()) {
      ProcessTree tree = new ProcessTree(command.pid(), "ETCD_LOCK_KEY=" + key);
      String child = output.readLine();
      String orphan = output.readLine();

      assertThat(tree.end()).isEmpty();

      assertThat(command.waitFor()).as("killed by SIGTERM").isEqualTo(128 + 15);
      assertThat(isRunning(child)).as("the child runs").isFalse();
      assertThat(isRunning(orphan)).as("the orphan runs").isFalse();
      assertThat(other.isAlive()).as("the other process runs").isTrue();
    } finally {
      command.destroyForcibly();
      other.destroyForcibly();
    }
  }

  private static Process start(String key, String... words) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(words);
    builder.environment().put("ETCD_LOCK_KEY", key);
    return builder.start();
  }

  private static boolean isRunning(String pid) throws IOException {
    try {
      return !Files.readString(Path.of("/proc", pid, "stat")).contains(") Z ");
    } catch (NoSuchFileException gone) {
      return false;
    }
  }
}

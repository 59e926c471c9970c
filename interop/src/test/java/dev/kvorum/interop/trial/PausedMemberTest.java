package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.LongTier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

@LongTier
class PausedMemberTest {
  private static final Duration BEYOND_THE_READ_TIMEOUT = Duration.ofSeconds(7);

  @Test
  void aMemberDoesNotTakeItsOwnPauseForTheSilenceOfItsPeers(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
    try (Cluster cluster = Cluster.start(directory, Collections.nCopies(3, Program.underTest()))) {
      Node paused = cluster.leader();
      Etcdctl.run(paused, "put key before");

      paused.pause();
      Await.pause(BEYOND_THE_READ_TIMEOUT.toNanos());
      paused.resume();

      Etcdctl.run(paused, "put key after");
      assertThat(paused.output().lines().filter(line -> line.contains("lost TCP streaming connection")))
          .noneMatch(line -> line.contains("i/o timeout"));
    }
  }
}

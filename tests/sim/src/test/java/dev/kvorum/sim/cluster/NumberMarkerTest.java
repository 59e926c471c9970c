package dev.kvorum.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.bootstrap.NumberMarker;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.simdisk.Survival;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class NumberMarkerTest {
  private static NumberMarker marker(SimDisk disk) {
    return new NumberMarker(disk, Path.of("/member"), "leaving-");
  }

  @Test
  void aNumberThatIsWrittenAgainOutlastsAPowerFailureAtAnyMoment() throws IOException {
    SimDisk disk = SimDisk.recording();
    marker(disk).write(7);
    long written = disk.operations();

    marker(disk).write(7);

    for (long operation = written; operation <= disk.operations(); operation++) {
      SimDisk left = disk.afterPowerLoss(operation, Survival.EVERYTHING, new SplittableRandom(0));
      assertThat(marker(left).first()).as("after operation %d", operation).isEqualTo(7);
    }
  }
}

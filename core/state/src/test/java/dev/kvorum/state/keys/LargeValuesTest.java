package dev.kvorum.state.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LargeValuesTest {
  @TempDir Path directory;

  @Test
  void aStepOfACompactionEndsAfterFourMegabytesAndTheNextGoesOn() throws IOException {
    try (StoreRig rig = new StoreRig(directory.resolve("db"))) {
      String value = "x".repeat(1 << 20);
      for (int i = 0; i < 5; i++) {
        rig.put("kept" + i, value);
      }
      rig.put("overwritten", "old");
      Compaction compaction = rig.store.compact(rig.put("overwritten", "new"));
      rig.commit();
      rig.stepCompaction(100, 10_000);
      assertThat(compaction.deleted()).isZero();
      assertThat(compaction.isFinished()).isFalse();
      rig.finishCompactions();
      assertThat(compaction.deleted()).isEqualTo(1);
    }
  }
}

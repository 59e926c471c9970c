package dev.kvorum.state.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.env.Bytes;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryScanTest {
  private static final Revision START = new Revision(0, 0);

  @TempDir Path directory;

  private static List<HistoryScan.Row> rows(StoreRig rig, long compacted, long last, int rowsMax) throws IOException {
    List<HistoryScan.Row> rows = new ArrayList<>();
    Revision end = new Revision(last + 1, 0);
    try (KvView view = rig.store.view()) {
      for (Revision at = START; !at.equals(end); ) {
        int before = rows.size();
        at = new HistoryScan(at, end, compacted, rowsMax, Long.MAX_VALUE).read(view, rows::add);
        assertThat(rows.size() - before).isLessThanOrEqualTo(rowsMax);
      }
    }
    return rows;
  }

  @SeededTest
  void theRowsDoNotDependOnCommitsRestartsOrTheProgressOfCompactions(long seed) throws IOException {
    Random random = new Random(seed);
    try (StoreRig plain = new StoreRig(directory.resolve("plain"));
        StoreRig busy = new StoreRig(directory.resolve("busy"), LeaseBinding.NONE, 2)) {
      long compacted = 0;
      for (int step = 0; step < Tier.count(500, 5000); step++) {
        long change = random.nextLong();
        write(plain, new Random(change));
        write(busy, new Random(change));
        long revision = busy.store.currentRevision();
        int action = random.nextInt(20);
        if (action < 2 && revision > compacted) {
          compacted = random.nextLong(compacted, revision) + 1;
          busy.store.compact(compacted);
        } else if (action < 6) {
          busy.commit();
        } else if (action == 6) {
          busy.commit();
          busy.crashAndReopen();
        } else {
          busy.stepCompaction(1, 8);
        }
        busy.store.publish();
        long last = random.nextLong(compacted, revision + 1);
        assertThat(rows(busy, compacted, last, 1 + random.nextInt(5))).isEqualTo(rows(plain, compacted, last, 10_000));
      }
    }
  }

  private static void write(StoreRig rig, Random random) {
    KvTxn txn = rig.store.begin();
    int key = random.nextInt(8);
    if (random.nextInt(4) == 0) {
      txn.deleteRange(KeyRange.from(Bytes.utf8("k" + key)));
    } else {
      for (int more = random.nextInt(3); more >= 0; more--) {
        txn.put(Bytes.utf8("k" + (key + more)), Bytes.utf8("v" + random.nextInt()), 0);
      }
    }
    txn.end();
    rig.store.publish();
  }

  @Test
  void aTombstoneAtTheCompactionRevisionDoesNotCount() throws IOException {
    try (StoreRig rig = new StoreRig(directory.resolve("db"))) {
      rig.put("kept", "v");
      rig.put("deleted", "v");
      rig.store.compact(rig.delete("deleted"));
      rig.finishCompactions();
      rig.delete("kept");
      assertThat(rows(rig, 4, 5, 10)).map(row -> row.revision().main()).containsExactly(2L, 5L);
      assertThatThrownBy(() -> rows(rig, 3, 5, 10)).hasMessageContaining("compacted");
    }
  }

  @Test
  void aScanEndsAfterTheRowThatReachesTheLimitOfBytes() throws IOException {
    try (StoreRig rig = new StoreRig(directory.resolve("db"))) {
      rig.put("a", "v".repeat(100));
      rig.put("b", "v");
      try (KvView view = rig.store.view()) {
        assertThat(new HistoryScan(START, new Revision(4, 0), 0, 10, 50).read(view, row -> {}))
            .isEqualTo(new Revision(3, 0));
      }
    }
  }
}

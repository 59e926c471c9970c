package dev.kvorum.state.keys;

import static dev.kvorum.state.keys.IndexOrigin.Kind.REJECTED_FILE;
import static dev.kvorum.state.keys.IndexOrigin.Kind.STAMPED_FILE;
import static dev.kvorum.state.keys.IndexOrigin.Kind.VERIFIED_FILE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.bolt.Bolt;
import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.bolt.WriteTx;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Failpoints;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.backend.RevisionKey;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// The index file of a db with a lineage. No store here stops cleanly: each is closed with its last batch unwritten.
class IndexAfterKillTest {
  private static final Path DB = Path.of("/db");
  private static final BoltOptions OPTIONS = BoltOptions.defaults().withInitialMapBytes(0).withJournaledBytesMin(0);

  private final SimDisk disk = new SimDisk();
  private final IndexFile file = new IndexFile(disk, Path.of("/key-index"));

  private StoreRig open() throws IOException {
    Backend backend = Backend.open(disk, DB, OPTIONS, Failpoints.NONE, Path.of("/db-checksums"));
    return new StoreRig(backend, new NotedLeases(), 3, file);
  }

  private void saveAndStamp(StoreRig rig) throws IOException {
    rig.commit();
    file.stamp(IndexFileTest.save(rig, file), rig.backend);
  }

  /// Finishes an interrupted compaction, and then requires the index that a scan of the db gives.
  private static void requireIndexOfDb(StoreRig rig) throws IOException {
    rig.finishCompactions();
    rig.store.checkInvariants();
    try (KvStore scanned = KvStore.open(rig.backend, new NotedLeases(), 1, nobody -> {})) {
      assertThat(IndexFileTest.describe(rig.store)).isEqualTo(IndexFileTest.describe(scanned));
    }
  }

  @SeededTest
  void theIndexEqualsTheDbAfterAnyHistory(long seed) throws IOException {
    Random random = new Random(seed);
    int stampedBeforeCompaction = 0;
    for (int life = 0; life < Tier.count(300, 3_000); life++) {
      try (StoreRig rig = open()) {
        IndexOrigin origin = rig.store.indexOrigin();
        assertThat(origin.rejection()).isEmpty();
        stampedBeforeCompaction += origin.kind() == STAMPED_FILE && origin.header() == null ? 1 : 0;
        if (random.nextBoolean()) {
          requireIndexOfDb(rig);
        }
        for (int step = random.nextInt(40); step > 0; step--) {
          step(rig, random);
        }
      }
    }
    assertThat(stampedBeforeCompaction).isPositive();
  }

  private void step(StoreRig rig, Random random) throws IOException {
    int choice = random.nextInt(40);
    if (choice < 2 && rig.store.saveIndex(file) != null) {
      saveAndStamp(rig);
    } else if (choice < 8) {
      rig.commit();
    } else if (choice == 8 && rig.store.currentRevision() > rig.store.compactRevision()) {
      rig.store.compact(1 + random.nextLong(Math.max(0, rig.store.compactRevision()), rig.store.currentRevision()));
    } else if (choice < 16) {
      rig.stepCompaction(1 + random.nextInt(5), 1 + random.nextInt(100));
    } else {
      IndexFileTest.change(rig, random);
    }
  }

  @Test
  void onlyTheRecordsAfterTheFileAreReadAlsoAfterACompaction() throws IOException {
    try (StoreRig rig = open()) {
      rig.put("kept", "first");
      rig.put("deleted", "value");
      rig.delete("deleted");
      long revision = rig.put("kept", "second");
      saveAndStamp(rig);
      rig.store.compact(revision);
      rig.put("newer", "value");
      rig.finishCompactions();
    }
    try (StoreRig rig = open()) {
      assertThat(rig.store.indexOrigin().kind()).isEqualTo(STAMPED_FILE);
      assertThat(rig.store.indexOrigin().recordsIndexed()).isEqualTo(1);
      assertThat(rig.store.keyCount()).isEqualTo(2);
      requireIndexOfDb(rig);
    }
  }

  @Test
  void aKeyThatWasDeletedAndCompactedAwayAfterTheFileStaysDeleted() throws IOException {
    try (StoreRig rig = open()) {
      rig.put("deleted", "value");
      saveAndStamp(rig);
      rig.delete("deleted");
      rig.store.compact(rig.put("later", "value"));
      rig.finishCompactions();
    }
    try (StoreRig rig = open()) {
      assertThat(rig.store.indexOrigin().kind()).isEqualTo(VERIFIED_FILE);
      assertThat(rig.store.keyCount()).isEqualTo(1);
    }
  }

  @Test
  void aRecordThatAnotherProgramRemovedIsNoticed() throws IOException {
    try (StoreRig rig = open()) {
      rig.put("a", "value");
      rig.put("b", "value");
      saveAndStamp(rig);
    }
    try (Bolt bolt = Bolt.open(disk, DB, OPTIONS); WriteTx tx = bolt.beginWrite()) {
      Objects.requireNonNull(tx.bucket(Bytes.utf8("key").array())).delete(RevisionKey.encode(2, 0));
      tx.commit();
    }
    for (int start = 0; start < 2; start++) { // the second one has a new lineage
      try (StoreRig rig = open()) {
        assertThat(rig.store.indexOrigin().kind()).isEqualTo(REJECTED_FILE);
        rig.put("c", "value");
        rig.commit();
      }
    }
  }
}

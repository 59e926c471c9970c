package dev.kvorum.state.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.state.backend.KeepCheck;
import dev.kvorum.state.backend.RevisionHasher;
import dev.kvorum.testing.SeededTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;

/// A compaction reads only what has changed, and its hash is still the one of a compaction that reads everything.
class CompactionHashesTest {
  @TempDir Path directory;

  private final Random random;

  CompactionHashesTest(long seed) {
    random = new Random(seed);
  }

  @SeededTest
  void aHashIsTheSameHoweverLateItIsAskedFor() throws IOException {
    try (StoreRig rig = new StoreRig(directory.resolve("db"))) {
      List<KvHash> expected = new ArrayList<>();
      for (int round = 0; round < 80; round++) {
        change(rig);
        long revision = random.nextLong(Math.max(1, rig.store.compactRevision() + 1), rig.store.currentRevision() + 1);
        expected.add(hashOfAllRows(rig, revision));
        rig.store.compact(revision);
        rig.commit();
        while (rig.store.compaction() != null) {
          rig.stepCompaction(1, 1 + random.nextInt(20));
          int asked = round - 1 - random.nextInt(9);
          if (asked >= 0 && random.nextInt(8) == 0) {
            assertHash(rig, expected.get(asked));
          }
        }
      }
      for (KvHash hash : expected.subList(70, 80)) {
        assertHash(rig, hash);
      }
    }
  }

  private void change(StoreRig rig) {
    for (int i = random.nextInt(60); i > 0; i--) {
      String key = "k" + random.nextInt(200);
      if (random.nextInt(4) == 0) {
        rig.delete(key);
      } else {
        rig.put(key, "v".repeat(random.nextInt(300)));
      }
    }
    KvTxn puts = rig.store.begin();
    for (int key = random.nextInt(200); key < 200; key += 7) {
      puts.put(Bytes.utf8("k" + key), Bytes.utf8("t"), 0);
    }
    puts.end();
    if (random.nextInt(12) == 0) {
      KvTxn txn = rig.store.begin();
      txn.deleteRange(KeyRange.all());
      txn.end();
    }
    rig.put("last", "");
    rig.delete("last");
  }

  @SeededTest
  void aCompactionVisitsOnlyTheNewRevisionsAndTheOldOnesThatGo() throws IOException {
    try (StoreRig rig = new StoreRig(directory.resolve("db"))) {
      for (int first = 0; first < 20_000; first += 100) {
        KvTxn txn = rig.store.begin();
        for (int i = first; i < first + 100; i++) {
          txn.put(Bytes.utf8("k" + i), Bytes.utf8("old"), 0);
        }
        txn.end();
      }
      compact(rig);
      random.ints(0, 20_000).distinct().limit(50).forEach(i -> rig.put("k" + i, "new"));

      Compaction compaction = compact(rig);

      assertThat(compaction.deleted()).isEqualTo(50);
      assertThat(compaction.visited()).isEqualTo(100);
    }
  }

  @SeededTest
  void afterAMassDeletionOnlyTheComputedHashesAndTheNewestRemain() throws IOException {
    try (StoreRig rig = new StoreRig(directory.resolve("db"))) {
      for (int i = 0; i <= CompactionHashes.DELETED_ROWS_MIN; i++) {
        rig.put("k" + i, "");
      }
      long first = compact(rig).revision();
      rig.put("other", "");
      compact(rig);
      KvTxn txn = rig.store.begin();
      txn.deleteRange(KeyRange.range(Bytes.utf8("k"), Bytes.utf8("l")));
      txn.end();
      rig.put("other", "");
      KvHash newest = hashOfAllRows(rig, rig.store.currentRevision());

      compact(rig);

      assertThat(rig.store.hashedCompactions()).containsExactly(first, newest.revision());
      assertHash(rig, newest);
    }
  }

  private static Compaction compact(StoreRig rig) throws IOException {
    Compaction compaction = rig.store.compact(rig.store.currentRevision());
    rig.commit();
    while (rig.store.compaction() != null) {
      rig.stepCompaction(100, 10_000);
    }
    return compaction;
  }

  /// etcd's rule, over the rows before the compaction at `revision`.
  private static KvHash hashOfAllRows(StoreRig rig, long revision) throws IOException {
    try (KvView view = rig.store.view()) {
      KeepCheck keep = view.state().index().keepCheck(revision, true);
      RevisionHasher hasher = new RevisionHasher(view.compactRevision(), revision);
      for (RevisionReader rows = new RevisionReader(view.state(), 0); rows.next(); ) {
        hasher.add(rows.key(), rows.keyLength(), rows.record(), keep);
      }
      return new KvHash(hasher.hash(), view.compactRevision(), revision);
    }
  }

  private static void assertHash(StoreRig rig, KvHash expected) throws IOException {
    try (KvView view = rig.store.view()) {
      assertThat(view.hashByRevision(expected.revision())).isEqualTo(expected);
    }
  }
}

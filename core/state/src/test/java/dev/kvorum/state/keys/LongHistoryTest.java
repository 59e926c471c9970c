package dev.kvorum.state.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.testing.SeededTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;

/// The memory of long histories and of deletions, and their compaction without an index.
class LongHistoryTest {
  @TempDir Path directory;

  private final Random random;

  LongHistoryTest(long seed) {
    random = new Random(seed);
  }

  @SeededTest
  void aLongHistoryGrowsInSmallStepsAndSurvivesCompactions() {
    KeyEntry entry = KeyEntry.created(1, 1, 0, 1);
    for (int round = 0; round < 40; round++) {
      for (int i = random.nextInt(5_000); i > 0; i--) {
        long before = entry.logBytes();
        int main = (int) entry.main() + 1;
        entry = entry.put(main, main % 7, 0, main % 1_000);
        assertThat(entry.logBytes() - before).isLessThan(4_000);
      }
      KeyEntry old = entry;
      entry = Objects.requireNonNull(entry.compacted(random.nextLong(entry.mainAt(0), entry.main() + 1)));
      assertHistory(old);
      assertHistory(entry);
      assertThat(entry.logBytes()).isLessThan(18L * entry.last() + 5_000);
    }
  }

  private static void assertHistory(KeyEntry entry) {
    for (int at = 0; at <= entry.last(); at++) {
      long main = entry.main() - entry.last() + at;
      long[] found = {entry.mainAt(at), entry.subAt(at), entry.valueBytesAt(at), entry.lastAtOrBelow(main)};
      assertThat(found).containsExactly(main, main % 7, main % 1_000, at);
    }
  }

  @SeededTest
  void deletingKeysThatWerePutTwiceAddsFewBytesToEach() throws IOException {
    try (StoreRig rig = new StoreRig(directory.resolve("db"))) {
      for (int i = 0; i < 10_000; i++) {
        rig.put("k" + i % 5_000, "value");
      }
      long before = rig.store.heapBytes();

      KvTxn txn = rig.store.begin();
      txn.deleteRange(KeyRange.all());
      txn.end();

      assertThat(rig.store.heapBytes() - before).isLessThan(10 * 5_000);
    }
  }

  @SeededTest
  void aViewFromTheMiddleOfALargeTransactionShowsNothingOfIt() throws IOException {
    try (StoreRig rig = new StoreRig(directory.resolve("db"))) {
      for (int i = 0; i < 2_000; i++) {
        rig.put("k" + i, "old");
      }
      KvView before = rig.store.view();
      KvTxn txn = rig.store.begin();
      txn.deleteRange(KeyRange.all());
      for (int i = 0; i < 5_000; i++) {
        txn.put(Bytes.utf8("k" + i), Bytes.utf8("new"), 0);
      }

      try (before; KvView during = rig.store.view()) {
        assertThat(during).isNotSameAs(before);
        assertThat(during.count(KeyRange.all(), 0)).isEqualTo(2_000);
        assertThat(during.get(Bytes.utf8("k7"), 0)).isEqualTo(before.get(Bytes.utf8("k7"), 0));
        assertThat(during.events(1, Long.MAX_VALUE, 100_000, null).events()).hasSize(2_000);
        assertThat(during.hashByRevision(0)).isEqualTo(before.hashByRevision(0));
      }
      txn.end();
    }
  }

  @SeededTest
  void anOfflineCompactionInLittleMemoryLeavesWhatAMemberLeaves() throws IOException {
    try (StoreRig member = new StoreRig(directory.resolve("member"));
        StoreRig offline = new StoreRig(directory.resolve("offline"))) {
      for (int i = 0; i < 10_000; i++) {
        String key = "k" + random.nextInt(random.nextBoolean() ? 3_000 : 2);
        boolean deletes = random.nextInt(4) == 0;
        for (StoreRig rig : new StoreRig[] {member, offline}) {
          long unused = deletes ? rig.delete(key) : rig.put(key, "v" + i);
        }
      }
      long revision = random.nextLong(5_000, member.store.currentRevision() + 1);
      Compaction compaction = member.store.compact(revision);
      member.finishCompactions();
      offline.commit();

      assertThat(OfflineCompaction.run(offline.backend, revision, 4_096)).isEqualTo(compaction.deleted());

      member.crashAndReopen();
      offline.crashAndReopen();
      assertThat(offline.store.compaction()).isNull();
      try (KvView expected = member.store.view();
          KvView found = offline.store.view()) {
        assertThat(found.hashByRevision(0)).isEqualTo(expected.hashByRevision(0));
        assertThat(found.get(Bytes.utf8("k0"), revision)).isEqualTo(expected.get(Bytes.utf8("k0"), revision));
      }
    }
  }
}

package dev.kvorum.state.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.bolt.Dividers;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Disks;
import dev.kvorum.env.ThreadLoops;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.backend.RevisionKey;
import dev.kvorum.testing.SeededTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;

/// A file read in runs, by one or by many, gives the index that wrote it.
class RestoreTest {
  private static final int CHANGES = 40_000;
  private static final int KEYS = 3_000;

  @TempDir Path directory;

  private final Random random;

  RestoreTest(long seed) {
    random = new Random(seed);
  }

  @SeededTest
  void whoeverReadsTheFileFindsWhatWasWritten() throws IOException {
    Path file = directory.resolve("db");
    List<String> written;
    try (StoreRig rig = new StoreRig(file)) {
      write(rig);
      rig.store.compact(rig.store.currentRevision() / 2);
      rig.finishCompactions();
      written = described(rig.store);
    }
    try (Backend backend = Backend.open(Disks.ofThisMachine(), file, StoreRig.UNSYNCED)) {
      assertThat(Dividers.of(backend.read().keys(), 8)).hasSize(7);
      Restore.Result alone = Restore.from(backend, new NotedLeases(), nobody -> {}, null, Long.MAX_VALUE);
      Restore.Result together =
          Restore.from(backend, new NotedLeases(), new ThreadLoops(4).workers(), null, Long.MAX_VALUE);
      assertThat(described(alone.index())).isEqualTo(written);
      assertThat(described(together.index())).isEqualTo(written);
      checkLeases(alone.index(), backend);
      checkLeases(together.index(), backend);
      assertThat(together.lastRevision()).isEqualTo(alone.lastRevision());
      together.index().checkInvariants();
    }
  }

  @SeededTest
  void littleMemoryGivesTheSameIndexOrSaysWhatIsNeeded() throws IOException {
    try (StoreRig rig = new StoreRig(directory.resolve("db"))) {
      write(rig);
      long needed = rig.store.heapBytes();

      KeyIndex index = Restore.from(rig.backend, new NotedLeases(), nobody -> {}, null, needed * 11 / 10).index();

      assertThat(described(index)).isEqualTo(described(rig.store));
      checkLeases(index, rig.backend);
      index.checkInvariants();
      assertThatThrownBy(() -> Restore.from(rig.backend, new NotedLeases(), nobody -> {}, null, needed / 2))
          .isInstanceOfSatisfying(
              TooManyKeysException.class, e -> assertThat(e.neededBytes()).isBetween(needed * 3 / 4, needed * 2));
    }
  }

  @SeededTest
  void keysWithALongCommonPrefixTakeNoMoreMemoryAfterAStart() throws IOException {
    try (StoreRig rig = new StoreRig(directory.resolve("db"))) {
      for (int i = 0; i < KEYS; i++) {
        rig.put("p".repeat(1_500) + random.nextLong(), "");
      }
      rig.commit();
      long serving = rig.store.heapBytes();

      rig.crashAndReopen();

      assertThat(rig.store.heapBytes()).isLessThanOrEqualTo(serving);
      rig.store.checkInvariants();
    }
  }

  /// As a rotten key between them makes two runs do.
  @SeededTest
  void runsThatDoNotMeetAreRefused() throws IOException {
    Path file = directory.resolve("db");
    try (StoreRig rig = new StoreRig(file)) {
      write(rig);
    }
    try (Backend backend = Backend.open(Disks.ofThisMachine(), file, StoreRig.UNSYNCED)) {
      RevisionRun first = new RevisionRun(backend, LeaseBinding.NONE, new byte[0], RevisionKey.encode(100, 0));
      RevisionRun second =
          new RevisionRun(backend, LeaseBinding.NONE, RevisionKey.encode(100, 0), RevisionKey.encode(200, 0));
      RevisionRun late = new RevisionRun(backend, LeaseBinding.NONE, RevisionKey.encode(102, 0), null);
      for (RevisionRun run : List.of(first, second, late)) {
        run.readInto(new KeyIndex(), Long.MAX_VALUE);
      }
      assertThatCode(() -> first.requireFollowedBy(second)).doesNotThrowAnyException();
      assertThatThrownBy(() -> first.requireFollowedBy(late))
          .isInstanceOf(CorruptionException.class)
          .hasMessageContaining("out of order behind revision 99.");
    }
  }

  private void write(StoreRig rig) throws IOException {
    for (int i = 0; i < CHANGES; ) {
      KvTxn txn = rig.store.begin();
      for (int ops = random.nextInt(4) == 0 ? 20 : 1; ops > 0; ops--, i++) {
        Bytes key = Bytes.utf8("/registry/things/" + random.nextInt(random.nextBoolean() ? KEYS : 10));
        if (random.nextInt(4) == 0) {
          txn.deleteRange(KeyRange.single(key));
        } else {
          txn.put(key, Bytes.utf8("value " + i), random.nextInt(3) == 0 ? 1 + random.nextInt(5) : 0);
        }
      }
      txn.end();
      if (random.nextInt(5_000) == 0) {
        rig.commit();
      }
    }
    rig.store.publish();
    rig.commit();
  }

  private static List<String> described(KvStore store) {
    return described(store.index());
  }

  private static List<String> described(KeyIndex index) {
    List<String> rows = new ArrayList<>();
    IndexView.Walk walk = index.peek().walk(KeyRange.from(Bytes.EMPTY));
    while (walk.next()) {
      KeyEntry entry = walk.entry();
      for (int i = 0; i <= entry.last(); i++) {
        rows.add(
            Bytes.wrap(walk.key()).toUtf8() + " " + entry.mainAt(i) + "." + entry.subAt(i) + " " + entry.isTombstone(i)
                + " " + entry.valueBytesAt(i)
                + " created " + (entry.isTombstone(i) ? 0 : entry.createdAt(i))
                + " version " + (entry.isTombstone(i) ? 0 : entry.versionAt(i)));
      }
    }
    return rows;
  }

  /// Each key hangs on what its newest record says.
  private static void checkLeases(KeyIndex index, Backend backend) throws IOException {
    IndexView.Walk walk = index.peek().walk(KeyRange.from(Bytes.EMPTY));
    int leased = 0;
    while (walk.next()) {
      long lease =
          walk.isLive()
              ? StoredKv.decode(RevisionReader.read(backend.read(), walk.entry().main(), walk.entry().sub())).lease()
              : 0;
      assertThat(walk.lease()).isEqualTo((int) lease);
      leased += lease == 0 ? 0 : 1;
    }
    assertThat(leased).isPositive();
  }
}

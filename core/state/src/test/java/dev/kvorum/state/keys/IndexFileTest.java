package dev.kvorum.state.keys;

import static dev.kvorum.state.keys.IndexOrigin.Kind.NO_FILE;
import static dev.kvorum.state.keys.IndexOrigin.Kind.REJECTED_FILE;
import static dev.kvorum.state.keys.IndexOrigin.Kind.STAMPED_FILE;
import static dev.kvorum.state.keys.IndexOrigin.Kind.VERIFIED_FILE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.bolt.Bolt;
import dev.kvorum.bolt.Bucket;
import dev.kvorum.bolt.WriteTx;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disks;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.backend.RevisionKey;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every test opens the db twice, with the index file and without it, and requires the same index ([#open]).
class IndexFileTest {
  @TempDir Path directory;

  private Path db() {
    return directory.resolve("db");
  }

  private IndexFile file() {
    return new IndexFile(Disks.ofThisMachine(), directory.resolve("key-index"));
  }

  @SeededTest
  void theLoadedIndexEqualsTheScannedOneAfterAnyHistory(long seed) throws IOException {
    Random random = new Random(seed);
    Set<IndexOrigin.Kind> seen = EnumSet.noneOf(IndexOrigin.Kind.class);
    for (int life = 0; life < Tier.count(60, 1_000); life++) {
      IndexFile.Header saved = null;
      boolean isDbBehindFile = false;
      try (StoreRig rig = new StoreRig(db(), new NotedLeases(), 3)) {
        for (int step = random.nextInt(40); step > 0; step--) {
          int choice = random.nextInt(40);
          if (choice < 3 && rig.store.saveIndex(file()) != null) {
            saved = save(rig, file());
            isDbBehindFile = true;
          } else if (choice < 8) {
            rig.commit();
            isDbBehindFile = false;
          } else if (choice == 8 && rig.store.currentRevision() > rig.store.compactRevision()) {
            long compacted = Math.max(0, rig.store.compactRevision());
            rig.store.compact(1 + random.nextLong(compacted, rig.store.currentRevision()));
          } else if (choice < 14) {
            rig.stepCompaction(1 + random.nextInt(3), 1 + random.nextInt(100));
          } else {
            change(rig, random);
          }
        }
        if (random.nextBoolean()) {
          rig.finishCompactions();
          isDbBehindFile = false;
          if (saved != null && saved.compactRevision() == rig.store.compactRevision()) {
            file().stamp(saved, rig.backend);
          }
        }
      }
      IndexOrigin origin = open(file());
      seen.add(origin.kind());
      if (isDbBehindFile) {
        Files.delete(file().path()); // the next life would write another history under the same revisions
      } else {
        assertThat(origin.rejection()).isEmpty();
      }
    }
    assertThat(seen).contains(VERIFIED_FILE, STAMPED_FILE);
  }

  static void change(StoreRig rig, Random random) {
    KvTxn txn = rig.store.begin();
    for (int i = random.nextInt(5); i >= 0; i--) {
      int number = random.nextInt(1 << random.nextInt(9));
      Bytes key = Bytes.utf8("key/" + number);
      switch (random.nextInt(12)) {
        case 0 -> txn.deleteRange(KeyRange.range(key, Bytes.utf8("key/" + number + "9")));
        case 1, 2 -> txn.deleteRange(KeyRange.single(key));
        default -> txn.put(key, Bytes.wrap(new byte[random.nextInt(200)]), random.nextInt(3));
      }
    }
    txn.end();
    rig.store.publish();
  }

  @Test
  void afterACleanStopOnlyTheNewerRecordsAreRead() throws IOException {
    try (StoreRig rig = filled(db(), "key")) {
      IndexFile.Header header = save(rig, file());
      rig.put("key7", "again", 2);
      rig.delete("key8");
      rig.commit();
      file().stamp(header, rig.backend);
    }
    IndexOrigin origin = open(file());
    assertThat(origin.kind()).isEqualTo(STAMPED_FILE);
    assertThat(origin.recordsIndexed()).isEqualTo(2);
  }

  @Test
  void keysLongerThanABlockAndLongHistoriesAreKept() throws IOException {
    try (StoreRig rig = filled(db(), "key")) {
      rig.put("x".repeat(3 * IndexFile.BLOCK_BYTES), "value");
      for (int i = 0; i < 1_000; i++) {
        rig.put("hot", "value");
      }
      rig.commit();
      save(rig, file());
    }
    assertThat(open(file()).kind()).isEqualTo(VERIFIED_FILE);
  }

  @Test
  void aCopiedDbIsVerified() throws IOException {
    stopCleanly();
    Files.move(Files.copy(db(), directory.resolve("copy")), db(), StandardCopyOption.REPLACE_EXISTING);
    assertThat(open(file()).kind()).isEqualTo(VERIFIED_FILE);
  }

  @Test
  void aDefragmentedDbIsVerified() throws IOException {
    stopCleanly();
    try (StoreRig rig = new StoreRig(db(), new NotedLeases())) {
      rig.store.committed(rig.backend.defragment());
    }
    assertThat(open(file()).kind()).isEqualTo(VERIFIED_FILE);
  }

  @Test
  void aKeyThatWasDeletedAndCompactedAwayAfterTheFileStaysDeleted() throws IOException {
    stopCleanly();
    try (StoreRig rig = new StoreRig(db(), new NotedLeases())) {
      rig.delete("key1");
      rig.store.compact(rig.put("later", "value"));
      rig.finishCompactions();
    }
    IndexOrigin origin = open(file());
    assertThat(origin.kind()).isEqualTo(VERIFIED_FILE);
    assertThat(origin.header()).as("a file that must not be stamped").isNull();
  }

  @Test
  void aKeyKeepsItsOlderLeaseWhenTheDbLacksItsNewestRevision() throws IOException {
    try (StoreRig rig = filled(db(), "key")) {
      rig.store.compact(2);
      rig.commit();
      rig.put("key1", "never committed", 2);
      save(rig, file());
    }
    assertThat(open(file()).kind()).isEqualTo(VERIFIED_FILE);
  }

  @Test
  void noFileIsBegunWhileACompactionHasChangedTheIndex() throws IOException {
    try (StoreRig rig = filled(db(), "key")) {
      rig.store.compact(50);
      rig.store.compactIndexStep(1);
      assertThat(rig.store.saveIndex(file())).isNull();
      rig.finishCompactions();
      assertThat(rig.store.saveIndex(file())).isNotNull();
    }
  }

  @Test
  void anotherDbWithTheSameRevisionsAndTransactionIsRejected() throws IOException {
    stopCleanly();
    filled(directory.resolve("other"), "kex").close();
    Files.move(directory.resolve("other"), db(), StandardCopyOption.REPLACE_EXISTING);
    assertThat(open(file()).kind()).isEqualTo(REJECTED_FILE);
  }

  @Test
  void anOlderBackupOfTheDbIsRejected() throws IOException {
    filled(db(), "key").close();
    Path backup = Files.copy(db(), directory.resolve("backup"));
    try (StoreRig rig = new StoreRig(db(), new NotedLeases())) {
      rig.put("newer", "value");
      rig.commit();
      file().stamp(save(rig, file()), rig.backend);
    }
    Files.move(backup, db(), StandardCopyOption.REPLACE_EXISTING);
    assertThat(open(file()).kind()).isEqualTo(REJECTED_FILE);
  }

  @Test
  void oneRecordThatAToolChangedOrRemovedIsNoticed() throws IOException {
    stopCleanly();
    byte[] key = Bytes.utf8("key48").array();
    byte[] value = Bytes.utf8("value").array();
    List<byte[]> changed =
        List.of(
            StoredKv.encode(Bytes.utf8("kez48").array(), 50, 50, 1, value, 0),
            StoredKv.encode(key, 49, 50, 1, value, 0),
            StoredKv.encode(key, 50, 50, 2, value, 0),
            StoredKv.encode(key, 50, 50, 1, value, 1));
    for (byte[] record : changed) {
      replaceRecord(50, record);
      assertThat(open(file()).kind()).isEqualTo(REJECTED_FILE);
    }
    replaceRecord(50, null);
    assertThat(open(file()).kind()).isEqualTo(REJECTED_FILE);
    replaceRecord(50, StoredKv.encode(key, 50, 50, 1, value, 0));
    assertThat(open(file()).kind()).isEqualTo(VERIFIED_FILE);
  }

  private void replaceRecord(long main, byte @Nullable [] record) throws IOException {
    try (Bolt bolt = Bolt.open(Disks.ofThisMachine(), db(), StoreRig.UNSYNCED);
        WriteTx tx = bolt.beginWrite()) {
      Bucket keys = requireNonNull(tx.bucket(Bytes.utf8("key").array()));
      if (record == null) {
        keys.delete(RevisionKey.encode(main, 0));
      } else {
        keys.put(RevisionKey.encode(main, 0), record);
      }
      tx.commit();
    }
  }

  @SeededTest
  void aDamagedOrTruncatedFileIsRejected(long seed) throws IOException {
    Random random = new Random(seed);
    stopCleanly();
    byte[] whole = Files.readAllBytes(file().path());
    for (int i = 0; i < Tier.count(20, 2_000); i++) {
      int at = random.nextInt(random.nextBoolean() ? IndexFile.BODY_AT : whole.length);
      byte[] damaged = whole.clone();
      damaged[at] ^= (byte) (1 << random.nextInt(8));
      Files.write(file().path(), damaged);
      boolean isInStamp = at >= IndexFile.STAMP_AT && at < IndexFile.BODY_AT;
      assertThat(open(file()).kind()).isEqualTo(isInStamp ? VERIFIED_FILE : REJECTED_FILE);
      Files.write(file().path(), Arrays.copyOf(whole, at));
      assertThat(open(file()).kind()).isEqualTo(REJECTED_FILE);
    }
  }

  @Test
  void aFileWithoutItsBodyIsReportedAsTruncated() throws IOException {
    stopCleanly();
    Files.write(file().path(), Arrays.copyOf(Files.readAllBytes(file().path()), IndexFile.BODY_AT));
    assertThat(open(file()).rejection()).contains("the file is truncated");
  }

  @SeededTest
  void aPowerFailureLeavesNoFileOrAWholeOne(long seed) throws IOException {
    SimDisk disk = SimDisk.recording();
    Path path = Path.of("/key-index");
    try (StoreRig rig = filled(db(), "key")) {
      save(rig, new IndexFile(disk, path));
      disk.syncDirectory(Path.of("/"));
      rig.put("newer", "value");
      rig.commit();
      save(rig, new IndexFile(disk, path));
    }
    Random random = new Random(seed);
    Set<IndexOrigin.Kind> seen = EnumSet.noneOf(IndexOrigin.Kind.class);
    for (long operation = 0; operation <= disk.operations(); operation++) {
      seen.add(open(new IndexFile(disk.afterPowerLoss(operation, random), path)).kind());
    }
    assertThat(seen).containsExactly(NO_FILE, VERIFIED_FILE);
  }

  @Test
  void aFullDiskLeavesThePreviousFileAndNothingElse() throws IOException {
    SimDisk disk = new SimDisk();
    IndexFile file = new IndexFile(disk, Path.of("/key-index"));
    try (StoreRig rig = filled(db(), "key")) {
      save(rig, file);
      disk.capacityBytes(disk.contents(file.path()).length + 100L);
      assertThatThrownBy(() -> save(rig, file)).hasMessageContaining("No space left");
    }
    assertThat(disk.list(Path.of("/"))).containsExactly("key-index");
    assertThat(open(file).kind()).isEqualTo(VERIFIED_FILE);
  }

  /// Keys `prefix`0 to `prefix`99 at the revisions 2 to 101. Keys with an odd number have a lease.
  private static StoreRig filled(Path db, String prefix) throws IOException {
    StoreRig rig = new StoreRig(db, new NotedLeases());
    for (int i = 0; i < 100; i++) {
      rig.put(prefix + i, "value", i % 2);
    }
    rig.commit();
    return rig;
  }

  private void stopCleanly() throws IOException {
    try (StoreRig rig = filled(db(), "key")) {
      file().stamp(save(rig, file()), rig.backend);
    }
    assertThat(open(file()).kind()).isEqualTo(STAMPED_FILE);
  }

  static IndexFile.Header save(StoreRig rig, IndexFile file) throws IOException {
    try (IndexFileWriter writer = requireNonNull(rig.store.saveIndex(file))) {
      while (true) {
        IndexFile.Header header = writer.step(300, file.disk() instanceof SimDisk);
        if (header != null) {
          return header;
        }
      }
    }
  }

  /// Requires that a store opened with `file` knows the same as one opened without it.
  private IndexOrigin open(IndexFile file) throws IOException {
    NotedLeases scannedLeases = new NotedLeases();
    NotedLeases loadedLeases = new NotedLeases();
    try (Backend backend = Backend.open(Disks.ofThisMachine(), db(), StoreRig.UNSYNCED);
        KvStore scanned = KvStore.open(backend, scannedLeases, 1, nobody -> {});
        KvStore loaded = KvStore.open(backend, loadedLeases, 1, nobody -> {}, file, Long.MAX_VALUE)) {
      loaded.checkInvariants();
      assertThat(describe(loaded)).isEqualTo(describe(scanned));
      assertThat(loadedLeases.leaseOf).isEqualTo(scannedLeases.leaseOf);
      return loaded.indexOrigin();
    }
  }

  static List<Object> describe(KvStore store) {
    List<Object> facts = new ArrayList<>(List.of(store.currentRevision(), store.compactRevision(), store.keyCount()));
    IndexView.Walk walk = store.index().peek().walk(KeyRange.from(Bytes.EMPTY));
    while (walk.next()) {
      KeyEntry entry = walk.entry();
      facts.add(List.of(Bytes.wrap(walk.key()), entry.lease()));
      for (int at = 0; at <= entry.last(); at++) {
        facts.add(new Revision(entry.mainAt(at), entry.subAt(at)));
        facts.add(entry.valueBytesAt(at));
        facts.add(entry.isTombstone(at) ? "deleted" : List.of(entry.createdAt(at), entry.versionAt(at)));
      }
    }
    return facts;
  }
}

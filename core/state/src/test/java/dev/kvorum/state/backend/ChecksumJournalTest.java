package dev.kvorum.state.backend;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.bolt.Checksums;
import dev.kvorum.bolt.PageScrub;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Failpoints;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.simdisk.Survival;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A database that counts as large is opened from its journal, but only where that is safe.
class ChecksumJournalTest {
  private static final Path DB = Path.of("/member/snap/db");
  private static final Path CHECKSUMS = Path.of("/member/db-checksums");
  private static final Path JOURNAL = Checksums.journalOf(CHECKSUMS);
  private static final BoltOptions WITHOUT_JOURNAL = BoltOptions.defaults().withInitialMapBytes(0).withPageSize(1024);
  private static final BoltOptions OPTIONS = WITHOUT_JOURNAL.withJournaledBytesMin(0);

  private SimDisk disk = new SimDisk();
  private long revision = 100;
  private long firstLineage;

  @BeforeEach
  void fill() throws IOException {
    disk.createDirectories(Backend.directoryOf(DB));
    disk.syncNames(DB);
    try (Backend backend = open(OPTIONS)) {
      commit(backend, 30, 1500);
      firstLineage = backend.lineage();
    }
    assertThat(firstLineage).isNotZero();
  }

  private Backend open(BoltOptions options) throws IOException {
    return Backend.open(disk, DB, options, Failpoints.NONE, CHECKSUMS);
  }

  private void commit(Backend backend, int records, int valueBytes) throws IOException {
    for (int i = 0; i < records; i++, revision++) {
      backend.batch().applied(revision, 1);
      backend.batch().putKey(revision, 0, false, Bytes.utf8("x".repeat(valueBytes) + "value" + revision).array());
    }
    backend.committed(backend.write(backend.take()));
  }

  /// Opens the database, and returns the lineage that it continues, or 0 if all pages were read. Then requires that the
  /// checksums and the free pages were right: after a commit, a scrub and a full verification find no damage.
  private long reopen() throws IOException {
    long lineage;
    try (Backend backend = open(OPTIONS)) {
      lineage = backend.lineage();
      assertThat(requireNonNull(backend.checksums()).isFromJournal()).isEqualTo(lineage != 0);
      commit(backend, 5, 1500);
      scrub(backend);
    }
    try (Backend backend = open(WITHOUT_JOURNAL)) {
      assertThat(requireNonNull(backend.checksums()).rebuildReason()).isNull();
    }
    return lineage;
  }

  private static void scrub(Backend backend) throws IOException {
    for (PageScrub pass = new PageScrub(); !pass.isDone(); ) {
      backend.scrub(pass, 1 << 20);
    }
    backend.requireUndamaged();
  }

  @SeededTest
  void everyKillKeepsTheLineageAndNoPowerLossGivesWrongChecksums(long seed) throws IOException {
    SimDisk recorded = disk;
    recorded.record();
    long first = recorded.operations();
    try (Backend backend = open(OPTIONS)) {
      for (int records = 0; records < 4; records++) {
        commit(backend, records, 1500);
      }
    }
    SplittableRandom random = new SplittableRandom(seed);
    for (long operation = first; operation <= recorded.operations(); operation++) {
      for (Survival survival : Survival.values()) {
        disk = recorded.afterPowerLoss(operation, survival, random);
        assertThat(reopen())
            .as(recorded.describe(operation))
            .isIn(firstLineage, survival == Survival.EVERYTHING ? firstLineage : 0L);
      }
    }
  }

  @SeededTest
  void aChangedOrTruncatedJournalIsNotUsed(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    SimDisk whole = disk;
    byte[] journal = whole.contents(JOURNAL);
    for (int i = 0; i < Tier.count(20, 1_000); i++) {
      int at = random.nextInt(journal.length);
      disk = whole.copy();
      if (random.nextBoolean()) {
        disk.rot(JOURNAL, at, 1 << random.nextInt(8));
      } else {
        disk.delete(JOURNAL);
        disk.store(JOURNAL, Arrays.copyOf(journal, at));
      }
      assertThat(reopen()).isZero();
    }
  }

  @Test
  void aCommitOfAnotherProgramEndsTheLineage() throws IOException {
    try (Backend other = Backend.open(disk, DB, WITHOUT_JOURNAL)) {
      commit(other, 1, 10);
    }
    assertThat(reopen()).isZero();
    assertThat(reopen()).isNotIn(0L, firstLineage);
  }

  @Test
  void aCommitOfAReleaseWithoutAJournalEndsTheLineage() throws IOException {
    try (Backend older = open(WITHOUT_JOURNAL)) {
      commit(older, 1, 10);
    }
    assertThat(reopen()).isZero();
  }

  @Test
  void aCopyOfTheDatabaseIsReadWhole() throws IOException {
    byte[] content = disk.contents(DB);
    disk.delete(DB);
    disk.store(DB, content);
    assertThat(reopen()).isZero();
  }

  @Test
  void withoutTheChecksumFileTheDatabaseIsReadWhole() throws IOException {
    disk.delete(CHECKSUMS);
    assertThat(reopen()).isZero();
  }

  @Test
  void withoutSyncsThereIsNoLineage() throws IOException {
    try (Backend backend = open(OPTIONS.withNoSync(true))) {
      commit(backend, 1, 10);
      assertThat(backend.lineage()).isZero();
    }
  }

  @Test
  void aDefragmentedDatabaseHasAJournalAtOnce() throws IOException {
    long lineage;
    try (Backend backend = open(OPTIONS)) {
      backend.committed(backend.defragment());
      lineage = backend.lineage();
    }
    assertThat(reopen()).isNotZero().isEqualTo(lineage);
  }

  @Test
  void theJournalStaysShortAndKeepsItsLineage() throws IOException {
    try (Backend backend = open(OPTIONS)) {
      commit(backend, 20, 1 << 20); // more pages than one record holds
      for (int i = 0; i < 25_000; i++) { // about 1.4 MB of records
        commit(backend, 0, 0);
        backend.batch().applied(revision++, 1);
      }
    }
    assertThat(disk.size(JOURNAL)).isBetween(1L << 20, 1_300_000L);
    assertThat(reopen()).isEqualTo(firstLineage);
  }

  @Test
  void aPageThatChangedAtRestIsFoundByItsFirstReaderAndByTheScrub() throws IOException {
    disk.rot(DB, new String(disk.contents(DB), StandardCharsets.ISO_8859_1).indexOf("value105"), 1);
    try (Backend backend = open(OPTIONS)) {
      backend.requireUndamaged();
      backend.read().keys().get(RevisionKey.encode(105, 0));
      assertThatThrownBy(backend::requireUndamaged).hasMessageContaining("does not match its checksum");
    }
    try (Backend backend = open(OPTIONS)) {
      assertThatThrownBy(() -> scrub(backend)).hasMessageContaining("does not match its checksum");
      commit(backend, 1, 10);
    }
    assertThatThrownBy(() -> open(OPTIONS))
        .isInstanceOf(CorruptionException.class)
        .hasMessageContaining("in an earlier run");
  }

  @Test
  void aJournalThatCannotBeWrittenFailsNoCommit() throws IOException {
    disk.delete(JOURNAL);
    disk.createDirectories(JOURNAL.resolve("in-the-way"));
    try (Backend backend = open(OPTIONS)) {
      commit(backend, 1, 10);
      assertThat(backend.lineage()).isZero();
    }
    assertThat(reopen()).isZero();
  }
}

package dev.kvorum.state.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.bolt.Checksums;
import dev.kvorum.bolt.Cursor;
import dev.kvorum.bolt.PageScrub;
import dev.kvorum.bolt.SnapshotCheck;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Disk;
import dev.kvorum.env.Failpoints;
import dev.kvorum.simdisk.Fault;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.simdisk.Survival;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.LongPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackendChecksumsTest {
  private static final Path DB = Path.of("/member/snap/db");
  private static final Path COPY = Path.of("/member/snap/copy");
  private static final Path CHECKSUMS = Path.of("/member/db-checksums");
  private static final int PAGE_BYTES = 1024;
  private static final BoltOptions OPTIONS = BoltOptions.defaults().withInitialMapBytes(0).withPageSize(PAGE_BYTES);

  private final List<CorruptionException> findings = new ArrayList<>();
  private final List<IOException> failedSaves = new ArrayList<>();
  private SimDisk disk = new SimDisk();
  private long revision = 100;

  @BeforeEach
  void fill() throws IOException {
    disk.createDirectories(Backend.directoryOf(DB));
    disk.syncNames(DB);
    try (Backend backend = open()) {
      commit(backend, 30);
    }
  }

  private Backend open() throws IOException {
    Backend backend = Backend.open(disk, DB, OPTIONS, Failpoints.NONE, CHECKSUMS);
    Checksums.Listener listener =
        new Checksums.Listener() {
          @Override
          public void damaged(CorruptionException finding) {
            findings.add(finding);
          }

          @Override
          public void notSaved(IOException failure) {
            failedSaves.add(failure);
          }
        };
    Objects.requireNonNull(backend.checksums()).listen(listener);
    return backend;
  }

  /// Each value ends with its revision. Every tenth one fills several pages.
  private void commit(Backend backend, int records) throws IOException {
    for (int i = 0; i < records; i++, revision++) {
      String value = "x".repeat(revision % 10 == 5 ? 3000 : 100) + "value" + revision;
      backend.batch().applied(revision, 1);
      backend.batch().putKey(revision, 0, false, Bytes.utf8(value).array());
    }
    backend.committed(backend.write(backend.take()));
  }

  /// Returns the offset of the damaged page.
  private long damage(Path file, long ofRevision) throws IOException {
    int at = new String(disk.contents(file), StandardCharsets.ISO_8859_1).indexOf("value" + ofRevision);
    disk.rot(file, at, 1);
    return (long) at - at % PAGE_BYTES;
  }

  private boolean isVerifiedAtStart() throws IOException {
    try (Backend backend = open()) {
      return Objects.requireNonNull(backend.checksums()).rebuildReason() == null;
    }
  }

  private void assertRefusedAt(long offset) {
    assertThatThrownBy(this::open).isInstanceOf(CorruptionException.class).hasMessageEndingWith(offset + ")");
  }

  private void copy(BackendSnapshot snapshot) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate((int) snapshot.sizeBytes());
    while (snapshot.remainingBytes() > 0) {
      snapshot.read(bytes.limit(Math.min(bytes.capacity(), bytes.position() + 700)));
    }
    disk.store(COPY, bytes.array());
  }

  @SeededTest
  void aPowerLossInACommitOrADefragmentationLeavesChecksumsThatFindDamage(long seed) throws IOException {
    SimDisk recorded = disk;
    recorded.record();
    long first = recorded.operations();
    try (Backend backend = open()) {
      commit(backend, 3);
      backend.committed(backend.defragment());
      commit(backend, 1);
      backend.committed(backend.defragment());
      commit(backend, 3);
    }
    SplittableRandom random = new SplittableRandom(seed);
    for (long operation = first; operation <= recorded.operations(); operation++) {
      for (Survival survival : Survival.values()) {
        disk = recorded.afterPowerLoss(operation, survival, random);
        if (isVerifiedAtStart()) {
          assertRefusedAt(damage(DB, 105));
        } else {
          assertThat(survival).as(recorded.describe(operation)).isEqualTo(Survival.RANDOM_TORN);
        }
      }
    }
    assertThat(findings).isEmpty();
  }

  /// The byte at 0 is in the key of the index, which then reads as 0. The others raise and lower its value.
  @ParameterizedTest
  @ValueSource(ints = {0, 16, 22, 23})
  void aChangedConsistentIndexAfterAPowerLossIsDamage(int offset) throws IOException {
    SimDisk recorded = disk;
    recorded.record();
    long first = recorded.operations();
    try (Backend backend = open()) {
      commit(backend, 2);
      backend.committed(backend.defragment());
    }

    for (long operation = first; operation <= recorded.operations(); operation++) {
      disk = recorded.afterPowerLoss(operation, Survival.NOTHING, new SplittableRandom(0));
      String content = new String(disk.contents(DB), StandardCharsets.ISO_8859_1);
      for (MatchResult index : Pattern.compile("consistent_index").matcher(content).results().toList()) {
        disk.rot(DB, index.start() + offset, 1);
      }
      assertThatThrownBy(this::open, "%s", recorded.describe(operation)).isInstanceOf(CorruptionException.class);
    }
  }

  @Test
  void anotherProgramMayCommitAfterAKillAtAnyPoint() throws IOException {
    SimDisk recorded = disk;
    recorded.record();
    long first = recorded.operations();
    try (Backend backend = open()) {
      commit(backend, 1);
    }
    for (long operation = first; operation <= recorded.operations(); operation++) {
      disk = recorded.afterPowerLoss(operation, Survival.EVERYTHING, new SplittableRandom(0));
      try (Backend other = Backend.open(disk, DB, OPTIONS)) {
        commit(other, 1);
      }
      assertThat(isVerifiedAtStart()).isFalse();
    }
  }

  @Test
  void anotherDatabaseWithEqualMetaPagesIsNoDamage() throws IOException {
    try (Backend other = Backend.open(disk, COPY, OPTIONS)) {
      commit(other, 30);
    }
    assertThat(disk.contents(COPY)).startsWith(Arrays.copyOf(disk.contents(DB), 2 * PAGE_BYTES));
    disk.rename(COPY, DB);

    assertThat(isVerifiedAtStart()).isFalse();
  }

  @Test
  void aChangedCopyInThePlaceOfTheDatabaseIsDamage() throws IOException {
    disk.store(COPY, disk.contents(DB));
    disk.rename(COPY, DB);

    assertRefusedAt(damage(DB, 100));
  }

  @Test
  void severalChangedPagesAreDamage() throws IOException {
    damage(DB, 100);
    damage(DB, 120);

    assertThatThrownBy(this::open).hasMessageContaining("several pages");
  }

  @Test
  void aChangedByteInAMetaPageNeverLosesACommit() throws IOException {
    for (int i = 0; i < 160; i++) {
      int at = i % 2 * PAGE_BYTES + i / 2;
      disk.rot(DB, at, 1);
      if (at >= PAGE_BYTES + 16) { // the last commit, behind the page header
        assertRefusedAt(PAGE_BYTES);
      } else {
        assertThat(isVerifiedAtStart()).isTrue();
      }
      disk.rot(DB, at, 1);
    }
  }

  @Test
  void aDamagedChecksumFileIsRebuilt() throws IOException {
    for (int at = 0; at < disk.contents(CHECKSUMS).length; at++) {
      disk.rot(CHECKSUMS, at, 1);
      assertThat(isVerifiedAtStart()).isFalse();
      try (Backend backend = open()) {
        Objects.requireNonNull(backend.checksums()).saveIfRebuilt();
      }
      assertThat(isVerifiedAtStart()).isTrue();
    }
  }

  @Test
  void commitsContinueIfTheChecksumsCannotBeSaved() throws IOException {
    disk.delete(CHECKSUMS);
    disk.createDirectories(CHECKSUMS);
    try (Backend backend = open()) {
      commit(backend, 1);
      commit(backend, 1);
      disk.delete(CHECKSUMS);
      commit(backend, 1);
    }

    assertThat(failedSaves).hasSize(1);
    assertThat(isVerifiedAtStart()).isTrue();
  }

  @Test
  void aCommitThatCopiesADamagedPageDoesNotHideTheDamage() throws IOException {
    long offset;
    try (Backend backend = open()) {
      offset = damage(DB, revision - 1);
      commit(backend, 1);
      commit(backend, 1);
    }

    assertThat(findings).extracting(CorruptionException::offset).containsOnly(offset);
    assertRefusedAt(offset);
  }

  @ParameterizedTest
  @ValueSource(strings = {"get", "cursor", "scrub", "defragment", "snapshot"})
  void eachWayOfReadingReportsADamagedPage(String way) throws IOException {
    try (Backend backend = open()) {
      backend.committed(backend.defragment());
      long offset = damage(DB, 115);
      switch (way) {
        case "get" -> backend.get(BucketName.KEY, Bytes.wrap(RevisionKey.encode(115, 0)));
        case "cursor" -> backend.forEach(BucketName.KEY, (key, value) -> {});
        case "scrub" -> scrub(backend, 0);
        case "defragment" -> assertThatThrownBy(backend::defragment).isInstanceOf(CorruptionException.class);
        default -> {
          try (BackendSnapshot snapshot = backend.openSnapshot()) {
            assertThatThrownBy(() -> copy(snapshot)).isInstanceOf(CorruptionException.class);
          }
        }
      }
      assertThat(findings.getFirst()).hasMessageContainingAll("revision 115", DB + " at offset " + offset);
    }
  }

  @SeededTest
  void noReadHasAWrongResultWithoutAReport(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    try (Backend backend = open()) {
      commit(backend, 200);
      backend.committed(backend.defragment());
      int pageCount = (int) (backend.size().bytes() / PAGE_BYTES);
      List<List<Bytes>> expected = List.of(getAll(backend), seekAll(backend), scanAll(backend));
      for (int i = 0; i < Tier.count(600, 60_000); i++) {
        int at = random.nextInt(pageCount) * PAGE_BYTES + random.nextInt(random.nextBoolean() ? 80 : PAGE_BYTES);
        int mask = 1 << random.nextInt(8);
        findings.clear();
        disk.rot(DB, at, mask);
        try {
          List<Bytes> result = i % 3 == 0 ? getAll(backend) : i % 3 == 1 ? seekAll(backend) : scanAll(backend);
          assertThat(result.equals(expected.get(i % 3)) || !findings.isEmpty()).as("offset %d", at).isTrue();
        } catch (CorruptionException e) {
          assertThat(findings).isNotEmpty();
          assertThat(e.file()).isEqualTo(DB);
        }
        disk.rot(DB, at, mask);
      }
    }
  }

  private List<Bytes> getAll(Backend backend) throws IOException {
    List<Bytes> values = new ArrayList<>();
    for (long main = 100; main < revision; main++) {
      byte[] value = backend.read().keys().get(RevisionKey.encode(main, 0));
      values.add(value == null ? Bytes.EMPTY : Bytes.wrap(value));
    }
    return values;
  }

  private List<Bytes> seekAll(Backend backend) throws IOException {
    List<Bytes> values = new ArrayList<>();
    Cursor cursor = backend.read().keys().cursor();
    for (long main = 100; main < revision && cursor.seek(RevisionKey.encode(main, 0)); main++) {
      values.add(Bytes.wrap(cursor.value()));
    }
    return values;
  }

  private static List<Bytes> scanAll(Backend backend) throws IOException {
    List<Bytes> pairs = new ArrayList<>();
    backend.forEach(BucketName.KEY, (key, value) -> pairs.addAll(List.of(key, value)));
    return pairs;
  }

  private void scrub(Backend backend, int commits) throws IOException {
    PageScrub pass = new PageScrub();
    for (int step = 0; !pass.isDone(); step++) {
      assertThat(backend.scrub(pass, 2 * PAGE_BYTES)).isLessThanOrEqualTo(2 * PAGE_BYTES);
      if (step < commits) {
        commit(backend, 2);
      }
    }
  }

  @Test
  void commitsDuringAScrubOrASnapshotAreNoDamage() throws IOException {
    try (Backend backend = open(); BackendSnapshot snapshot = backend.openSnapshot()) {
      backend.batch().put(BucketName.LEASE, Bytes.utf8("longer than the buffer"), Bytes.utf8("y".repeat(5 << 20)));
      scrub(backend, 10);
      copy(snapshot);
      SnapshotCheck.verifyCopy(disk, COPY, Objects.requireNonNull(snapshot.digest()), new BackendContent());
    }

    assertThat(findings).isEmpty();
    assertThat(isVerifiedAtStart()).isTrue();
  }

  @Test
  void aDatabaseWithItsOwnChecksumsIsNotTakenForAReceivedOne() throws IOException {
    try (Backend backend = open()) {
      String identity = Objects.requireNonNull(backend.checksums()).identity();
      Path received = Backend.directoryOf(DB).resolveSibling("received");
      disk.createDirectories(received);
      disk.open(received.resolve(identity + "1-2"), Disk.OpenMode.CREATE).close();
    }

    open().close();

    assertThat(findings).isEmpty();
  }

  @Test
  void aReceivedDatabaseIsComparedBeforeItsMissingBucketsAreCreated() throws IOException {
    try (Backend backend = open(); BackendSnapshot snapshot = backend.openSnapshot()) {
      copy(snapshot);
      ReceivedDigests.verifyAndRecord(disk, COPY, Objects.requireNonNull(snapshot.digest()));
    }
    disk.rename(COPY, DB);
    disk.delete(CHECKSUMS);
    String content = new String(disk.contents(DB), StandardCharsets.ISO_8859_1);
    for (MatchResult name : Pattern.compile("members_removed").matcher(content).results().toList()) {
      disk.rot(DB, name.end() - 1, 1);
    }

    open().close();

    assertThat(findings).singleElement().asString().contains("checksum of its sender");
  }

  @Test
  void commitsSurviveAPowerLossAlthoughAKilledProcessHasRenamedTheDatabase() throws IOException {
    disk.store(COPY, disk.contents(DB));
    disk.syncNames(COPY);
    disk.rename(COPY, DB);
    try (Backend backend = open()) {
      commit(backend, 1);
    }

    disk.restart(Survival.NOTHING, new SplittableRandom(0));

    try (Backend backend = open()) {
      assertThat(backend.committedIndex()).isEqualTo(revision - 1);
    }
  }

  @Test
  void aCopyThatWasDamagedOnItsWayIsRefused() throws IOException {
    try (Backend backend = open(); BackendSnapshot snapshot = backend.openSnapshot()) {
      copy(snapshot);
      damage(COPY, 100);

      String digest = Objects.requireNonNull(snapshot.digest());
      assertThatThrownBy(() -> SnapshotCheck.verifyCopy(disk, COPY, digest, new BackendContent()))
          .hasMessageContaining("checksum of its sender");
    }
  }

  @Test
  void aReadErrorIsDamageOnlyIfAPageInUseHasIt() throws IOException {
    try (Backend backend = open()) {
      failReads(bytes -> bytes > 4096); // the large reads, which may include free pages
      assertThat(backend.scrub(new PageScrub(), 1 << 20)).isGreaterThan(4096);

      failReads(bytes -> bytes > 4096 || bytes == PAGE_BYTES);
      assertThatThrownBy(() -> backend.scrub(new PageScrub(), 1 << 20))
          .isInstanceOf(CorruptionException.class)
          .hasMessageContainingAll("read error", DB + " at offset");
    }
  }

  private void failReads(LongPredicate ofBytes) {
    disk.faults((number, kind, path, bytes) -> ofBytes.test(bytes) ? Fault.IO_ERROR : Fault.NONE);
  }
}

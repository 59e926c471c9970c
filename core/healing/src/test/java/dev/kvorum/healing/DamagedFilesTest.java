package dev.kvorum.healing;

import static dev.kvorum.healing.HealingFixtures.HEALING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disk;
import dev.kvorum.env.Disks;
import dev.kvorum.member.LiveMember;
import dev.kvorum.member.bootstrap.DamageRemedy;
import dev.kvorum.member.bootstrap.DamagedDataException;
import dev.kvorum.member.config.IndexFileOptions;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.Damage;
import dev.kvorum.member.host.HealingEvent;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.rpc.DamageGuard;
import dev.kvorum.member.rpc.Rpc;
import dev.kvorum.member.watch.WatchSession;
import dev.kvorum.member.watch.WatcherScan;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;
import dev.kvorum.wal.WalOptions;
import dev.kvorum.wal.WalReading;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// A lone member whose files are changed, while it is stopped and while it runs.
class DamagedFilesTest {
  private static final String VALUE = "AMOUNT=1000";
  private static final long FAST_SCRUB = 1L << 30;

  @TempDir Path directory;

  private MemberConfig config(long scrubRate) {
    return LiveMember.config(directory)
        .withLog(log -> log.withWal(new WalOptions(256 << 10, 64 << 10, true)))
        .withHealing(healing -> healing.withDetection(true, scrubRate, 0));
  }

  private LiveMember start(long scrubRate) throws Exception {
    return LiveMember.start(config(scrubRate), HEALING);
  }

  /// Later commits do not touch the page of the first key.
  private void fill() throws Exception {
    try (LiveMember live = start(0)) {
      live.put("account", VALUE);
      for (int i = 0; i < 40; i++) {
        live.put("key" + i, "v".repeat(i % 10 == 9 ? 9000 : 400));
      }
      assertThat(live.healing).isEmpty();
    }
  }

  private static void changeAmount(Path file) throws IOException {
    String content = Files.readString(file, StandardCharsets.ISO_8859_1);
    assertThat(content.indexOf(VALUE)).isPositive();
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      for (int at = content.indexOf(VALUE); at >= 0; at = content.indexOf(VALUE, at + 1)) {
        out.seek(at + VALUE.indexOf('1'));
        out.write('9');
      }
    }
  }

  private static String awaitFinding(LiveMember live) {
    Await.until("a report", () -> !live.healing.isEmpty());
    assertThat(live.healing.getFirst().step()).isEqualTo(HealingStep.DAMAGE_FOUND);
    assertThat(live.halts).isEmpty();
    return live.healing.getFirst().why();
  }

  @Test
  void aChangedValueStopsTheStartUntilTheChecksumsAreDeleted() throws Exception {
    fill();
    changeAmount(config(0).dbFile());

    assertThatThrownBy(() -> start(0))
        .hasMessageContainingAll(config(0).dbFile() + " at offset", "\"account\" at revision 2")
        .hasMessageNotContaining("AMOUNT");

    Files.delete(config(0).checksumFile());
    try (LiveMember live = start(0)) {
      assertThat(live.all().getKvs(0).getValue().toStringUtf8()).isEqualTo("AMOUNT=9000");
      assertThat(live.healing).extracting(HealingEvent::step).containsExactly(HealingStep.CHECKSUMS_REBUILT);
    }
  }

  @Test
  void theScrubFindsAChangedValueThatNobodyReads() throws Exception {
    fill();
    try (LiveMember live = start(FAST_SCRUB)) {
      changeAmount(config(0).dbFile());

      assertThat(awaitFinding(live)).contains("\"account\" at revision 2");
      assertThat(live.healing.getFirst().next()).contains("only member", "db-checksums").doesNotContain("replace");
    }
  }

  @Test
  void theScrubFindsAChangedRecordInTheLog() throws Exception {
    fill();
    Path segment = config(0).walDir().resolve("0000000000000000-0000000000000000.wal");
    try (LiveMember live = start(FAST_SCRUB)) {
      changeAmount(segment);

      assertThat(awaitFinding(live)).contains(segment.toString(), "crc mismatch");
      assertThat(live.healing.getFirst().next()).contains("snapshot restore").doesNotContain("db-checksums");
    }
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "reads the WAL of a running member")
  void filesAndPagesThatNoStartNeedsMayHoldAnything() throws Exception {
    MemberConfig config =
        config(FAST_SCRUB)
            .withLog(log -> log.withSnapshotEntries(5))
            .withBackend(backend -> backend.withIndexFile(new IndexFileOptions(1, 0, 1 << 20)));
    RangeResponse expected;
    try (LiveMember live = LiveMember.start(config, HEALING)) {
      live.put("account", VALUE + "v".repeat(300_000));
      Await.until("a key index", () -> Files.exists(config.indexFile()));
      live.delete("account");
      live.compact(live.put("kept", "1"), true);
      Await.until("an obsolete segment", () -> putAndFindStart(live, config) > 20);
      expected = live.all();
    }
    changeAmount(config.dbFile()); // in free pages
    changeAmount(config.walDir().resolve("0000000000000000-0000000000000000.wal"));
    List<Path> files = new ArrayList<>(List.of(config.indexFile(), config.checksumFile()));
    try (Stream<Path> all = Files.list(config.snapDir())) {
      files.addAll(all.filter(path -> path.toString().endsWith(".snap")).toList());
    }
    Stream.of("0000000000000003.snap.db", "db.tmp1", "tmp1", "tmp/notes", "x.snap")
        .forEach(name -> files.add(config.snapDir().resolve(name)));
    Stream.of("0.tmp", "x.wal", "x.wal.broken").forEach(name -> files.add(config.walDir().resolve(name)));
    Stream.of("key-index.tmp", "received/x").forEach(name -> files.add(config.memberDir().resolve(name)));
    for (Path file : files) {
      Files.createDirectories(file.getParent());
      Files.writeString(file, "anything".repeat(100));
    }

    try (LiveMember live = LiveMember.start(config, HEALING)) {
      assertThat(live.all().getKvsList()).isEqualTo(expected.getKvsList());
      assertThat(live.healing).extracting(HealingEvent::step).containsExactly(HealingStep.CHECKSUMS_REBUILT);
    }
  }

  private static long putAndFindStart(LiveMember live, MemberConfig config) {
    try {
      live.put("more", "v");
      return WalReading.findStart(Disks.ofThisMachine(), config.walDir()).snapshot().index();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void theOnlyMemberIsKnownFromEitherFile() throws Exception {
    fill();
    MemberConfig config = config(0);
    Disk disk = Disks.ofThisMachine();
    Path away = Files.move(config.dbFile(), directory.resolve("away"));
    assertThat(DamageRemedy.read(disk, config).isAlone()).isTrue();

    disk.deleteTree(config.walDir());
    assertThat(DamageRemedy.read(disk, config).advice(""))
        .startsWith("if the other members have a quorum")
        .contains("keep its data directory", "`etcdctl cluster recover`", "`etcdutl recover`");

    Files.move(away, config.dbFile());
    assertThat(DamageRemedy.read(disk, config).isAlone()).isTrue();
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "the portable disk reads from its own cache")
  void aReadFindsAChangedValueWithoutTheScrub() throws Exception {
    fill();
    try (LiveMember live = start(0)) {
      changeAmount(config(0).dbFile());
      Request.Range range = Request.Range.at(Bytes.utf8("account"), Bytes.EMPTY, 0);
      Rpc.Handler<Request.Range> guarded = new DamageGuard(live.member.damage()).unary(live.member.kv()::range);

      assertThatThrownBy(() -> LiveMember.ask(reply -> guarded.call(range, Caller.LOCAL, reply)))
          .hasMessage(Damage.refusal().getMessage());
      assertThat(awaitFinding(live)).contains("\"account\" at revision 2");
    }
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "the portable disk reads from its own cache")
  void aWatchDoesNotGetTheChangedValueThatItHasRead() throws Exception {
    fill();
    try (LiveMember live = start(0)) {
      changeAmount(config(0).dbFile());
      WatchSession session = live.member.watches().openForClient(() -> {});
      session.create(WatchCreateRequest.newBuilder().setKey(LiveMember.bytes("account")).setStartRevision(1).build());

      Await.until("the damage is found", live.member.damage()::isFound);
      Await.until(
          "the watcher has passed the revision",
          () -> {
            CompletableFuture<WatcherScan.Result> watchers = new CompletableFuture<>();
            live.member.watches().list(Bytes.EMPTY, 1, watchers::complete);
            return watchers.join().total() == 1 && watchers.join().lagging() == 0;
          });
      for (Encoded response = session.poll(); response != null; response = session.poll()) {
        assertThat(WatchResponse.parseFrom(response.toByteArray()).getEventsList()).isEmpty();
      }
    }
  }

  @SeededTest
  void eachChangedByteIsHarmlessOrStopsTheStart(long seed) throws Exception {
    fill();
    Map<Path, byte[]> killed;
    RangeResponse expected;
    MemberConfig noCommits = config(0).withBackend(backend -> backend.withCommitNanos(TimeUnit.HOURS.toNanos(1)));
    try (LiveMember live = LiveMember.start(noCommits, HEALING)) {
      live.put("late", "only in the log");
      expected = live.all();
      killed = readFiles();
    }
    Map<Path, byte[]> stopped = readFiles();
    SplittableRandom random = new SplittableRandom(seed);
    int rounds = Tier.count(10, 1000);
    for (Map<Path, byte[]> files : List.of(stopped, killed)) {
      int reported = 0;
      for (int i = 0; i < rounds; i++) {
        writeWithChangedByte(files, random);
        reported += isReportedElseHarmless(expected) ? 1 : 0;
      }
      System.out.println(reported + " of " + rounds + " changed bytes were reported; the others were harmless");
      assertThat(reported).isPositive();
    }
  }

  private boolean isReportedElseHarmless(RangeResponse expected) throws Exception {
    try (LiveMember live = start(0)) {
      assertThat(live.all().getKvsList()).isEqualTo(expected.getKvsList());
      assertThat(live.healing).isEmpty();
      return false;
    } catch (IOException e) {
      assertThat(e).matches(DamagedDataException::isDamage).hasMessageContaining(config(0).dbFile().toString());
      return true;
    }
  }

  private Map<Path, byte[]> readFiles() throws IOException {
    List<Path> paths = new ArrayList<>(List.of(config(0).dbFile(), config(0).checksumFile()));
    try (Stream<Path> log = Files.list(config(0).walDir())) {
      paths.addAll(log.filter(path -> path.toString().endsWith(".wal")).toList());
    }
    Map<Path, byte[]> files = new TreeMap<>();
    for (Path path : paths) {
      try (InputStream in = Files.newInputStream(path)) {
        files.put(path, in.readNBytes(512 << 10)); // the rest of the db is room to grow
      }
    }
    return files;
  }

  /// Every second change hits the first bytes of a page, which hold its structure.
  private void writeWithChangedByte(Map<Path, byte[]> files, SplittableRandom random) throws IOException {
    Disks.ofThisMachine().deleteTree(config(0).memberDir());
    for (Map.Entry<Path, byte[]> file : files.entrySet()) {
      Files.createDirectories(file.getKey().getParent());
      Files.write(file.getKey(), file.getValue());
    }
    byte[] db = Files.readAllBytes(config(0).dbFile());
    int last = db.length - 1;
    while (db[last] == 0) {
      last--;
    }
    int at = random.nextInt(last / 4096 + 1) * 4096 + random.nextInt(random.nextBoolean() ? 80 : 4096);
    db[at] ^= (byte) random.nextInt(1, 256);
    Files.write(config(0).dbFile(), db);
  }
}

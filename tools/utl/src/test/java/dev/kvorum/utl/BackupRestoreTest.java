package dev.kvorum.utl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.LogRecord;
import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disks;
import dev.kvorum.env.store.FileStore;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.StateOptions;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.lease.Lease;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `backup list`, `restore` and `export` on the [SampleBackup].
class BackupRestoreTest {
  private final Path temp;
  private final Path data;
  private final Path db;
  private final SampleBackup plain;

  BackupRestoreTest(@TempDir Path temp) throws IOException {
    this.temp = temp;
    this.data = temp.resolve("data");
    this.db = data.resolve("member/snap/db");
    this.plain = SampleBackup.copy("plain", temp.resolve("store"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "encrypted"})
  void everyRevisionOfFormat1HasTheHashOfItsTime(String kind) throws IOException {
    SampleBackup sample = SampleBackup.copy(kind, temp.resolve(kind));

    assertThat(sample.run("verify").out()).contains("is intact up to revision 7", "10 objects read, 12 requests");
    for (long revision : SampleBackup.HASHES.keySet()) {
      assertThat(sample.restore(temp.resolve("r" + revision), "--revision", revision).status()).isZero();
      SampleBackup.assertHolds(temp.resolve("r" + revision + "/member/snap/db"), revision);
    }
  }

  @Test
  void theLogAloneBringsBackLeasesUsersAndHistory() throws IOException {
    Files.delete(plain.objects().getLast());

    assertThat(plain.restore(data).status()).isZero();

    try (StateMachine state = open();
        KvView view = state.view()) {
      assertThat(state.leases().all()).extracting(Lease::ttlSeconds).containsExactly(3600L);
      assertThat(state.leases().keyCount(Objects.requireNonNull(state.leases().get(7)))).isOne();
      assertThat(Objects.requireNonNull(state.auth().view().user("reader")).roles()).containsExactly("app");
      assertThat(view.count(KeyRange.prefix(Bytes.utf8("app/")), 5)).isEqualTo(2);
      assertThat(view.compactRevision()).isEqualTo(3);
    }
  }

  @Test
  void byDefaultTheRevisionIsBumpedAndMarkedCompacted() throws IOException {
    assertThat(plain.run("restore", "--data-dir", data, "--revision", 5).status()).isZero();

    try (StateMachine state = open()) {
      assertThat(state.keys().currentRevision()).isEqualTo(1_000_000_005L).isEqualTo(state.keys().compactRevision());
    }
  }

  @ParameterizedTest
  @CsvSource({"2026-12-27T19:36:22.507Z, 3", "2026-12-27 20:36:26+0100, 4", "2026-12-27T19:36:30.509Z, 7"})
  void aTimeSelectsTheStateOfThatTime(String time, long revision) {
    assertThat(plain.restore(data, "--time", time).status()).isZero();

    SampleBackup.assertHolds(db, revision);
  }

  @Test
  void aTimeWithinASegmentStopsBeforeTheFirstLaterEntry() throws IOException {
    Catalog catalog =
        Catalog.read(History.all(new FileStore(Disks.preferLinux(), plain.root()), BackupKeys.NONE).get(0));
    LogRecord put = LogRecord.next(catalog.history().readSegment(catalog.log().get(5)).records());

    assertThat(plain.restore(data, "--time", put.position().time()).status()).isZero();

    SampleBackup.assertHolds(db, 5);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --revision=8                            | nearest earlier moment is revision 7 at 2026-12-27T19:36:30.509Z
          --revision=0                            | nearest later moment is revision 1
          --time=2026-01-01T00:00:00Z             | nearest later moment is revision 1 at 2026-12-27T19:36:21.582Z
          --time=2027-01-01T00:00:00Z             | nearest earlier moment is revision 7
          --time=2026-12-27T19:36:25              | --time needs a date, a time and a zone
          --time=2026-12-27T19:36:25Z --revision=3 | either --revision or --time
          --revision=2 --bump-revision=5          | has made 5 more revisions
          --mark-compacted=false                  | --bump-revision=0 turns both off
          --history=1234                          | holds no backup "1234", but [cdf818194e3a8c32-
          --key-file=absent                       | backup key file absent: no such file or directory
          --key-file=src/test/resources/backup-v1/key | .snapshot is not encrypted, but a key file is given
          """)
  void aRefusalSaysWhyAndLeavesNoDirectory(String flags, String error) {
    Run run = plain.run("restore", (Object[]) ("--data-dir=" + data + " " + flags).split(" "));

    assertThat(run.status()).isNotZero();
    assertThat(run.err()).contains(error);
    assertThat(data).doesNotExist();
  }

  @Test
  void anEncryptedBackupIsListedWithoutItsKeyButNotRead() throws IOException {
    Path root = SampleBackup.copy("encrypted", temp.resolve("encrypted")).root();
    Path otherKey = Files.writeString(temp.resolve("key"), "ab".repeat(32));

    assertThat(Run.of("backup", "list", "file://" + root, "-w", "json").out())
        .contains("\"fromRevision\":1,\"toRevision\":7,", "\"snapshots\":2");
    assertThat(new SampleBackup(root, "").restore(data).err()).contains("is encrypted, and no key file is given");
    assertThat(new SampleBackup(root, otherKey.toString()).run("verify").err()).contains("that the key file lacks");
  }

  @Test
  void ofTwoClustersAtOneUrlTheOperatorChooses() throws IOException {
    String history = plain.root().relativize(plain.objects().getFirst()).getName(0).toString();
    SampleBackup.copy("encrypted", plain.root());

    assertThat(plain.restore(data).err()).contains("choose with --history", history + ", up to revision 7");
    assertThat(plain.restore(data, "--history", history).status()).isZero();
  }

  @Test
  void aLaterFormatAndAnEmptyStoreAreRefused() throws IOException {
    Files.createDirectory(plain.objects().getLast().resolve("../../../v2").normalize());

    assertThat(plain.restore(data).err()).contains("/v2/ has a format that needs a newer release");
    assertThat(new SampleBackup(temp.resolve("absent"), "").restore(data).err()).contains("holds no backup");
  }

  @Test
  void anExportAndAnUnzippedSnapshotAreSnapshotFiles() throws IOException {
    Path exported = temp.resolve("exported.db");
    Path unzipped = temp.resolve("unzipped.db");
    assertThat(plain.run("export", exported, "--revision", 5).status()).isZero();
    try (InputStream in = new GZIPInputStream(Files.newInputStream(plain.objects().getLast()))) {
      Files.copy(in, unzipped);
    }

    assertThat(plain.run("export", exported).err()).contains("exists");
    assertThat(Run.of("snapshot", "restore", exported, "--data-dir", data).status()).isZero();
    assertThat(Run.of("snapshot", "restore", unzipped, "--data-dir", temp.resolve("other")).status()).isZero();
    SampleBackup.assertHolds(db, 5);
    SampleBackup.assertHolds(unzipped, 4);
  }

  private StateMachine open() throws IOException {
    return StateMachine.open(Disks.preferLinux(), db, StateOptions.defaults());
  }
}

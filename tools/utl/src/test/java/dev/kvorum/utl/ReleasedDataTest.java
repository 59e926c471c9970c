package dev.kvorum.utl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.env.Disks;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.StateOptions;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.RangeOptions;
import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Data directories and backups that released versions left (see `tests/released/README.md`).
class ReleasedDataTest {
  private static final Path RELEASED = Repository.root().resolve("tests/released");
  private static final Pattern COUNT = Pattern.compile("\"count\":(\\d+)");

  @TempDir
  private Path directory;

  @Test
  void eachReleasesDataIsReadWholeAndDefragmentedWithoutLoss() throws Exception {
    List<Path> archives = archives(".tar.xz");
    for (Path archive : archives) {
      Path data = Files.createDirectory(directory.resolve("data" + archives.indexOf(archive)));
      unpack(archive, data);
      Path db = data.resolve("member/snap/db");
      String hash = Run.of("hashkv", db).out();
      assertThat(Run.of("snapshot", "status", db, "-w=json").out()).contains("\"version\":\"3.7.0\"");
      assertThat(Run.of("recover", "--data-dir", data).out()).contains("is alone in its cluster already");
      assertThat(Run.of("defrag", "--data-dir", data).status()).isZero();
      assertThat(Run.of("hashkv", db).out()).isEqualTo(hash);
      if (archive.endsWith("clean.tar.xz")) { // of a killed one some keys are in the log alone
        // As in etcd, the empty record with which a restore has raised the revision counts as a key.
        int total = Integer.parseInt(keys(archive)) + (Files.exists(data.resolve("member/succession")) ? 1 : 0);
        assertThat(Run.of("snapshot", "status", db, "-w=json").out()).contains("\"totalKey\":" + total + ",");
      }
    }
  }

  @Test
  void eachReleasesBackupIsIntactAndRestoresAllKeys() throws Exception {
    List<Path> archives = archives("backup.tgz");
    Path key = Files.write(directory.resolve("key"), Base64.getEncoder().encode(new byte[32]));
    for (Path archive : archives) {
      Path root = Files.createDirectory(directory.resolve("store" + archives.indexOf(archive)));
      unpack(archive, root);
      SampleBackup backup = new SampleBackup(root.resolve("backup"), key.toString());

      Path history = archive.resolveSibling("history");
      Object[] timeline =
          Files.exists(history) ? new Object[] {"--history", Files.readString(history).strip()} : new Object[0];
      assertThat(backup.restore(root.resolve("default")).status()).as("without --history").isZero();
      assertThat(Files.readString(archive.resolveSibling("backup.json")))
          .contains(keysAsJson(root.resolve("default/member/snap/db")));
      assertThat(backup.run("verify", timeline).out()).contains("is intact up to");
      assertThat(backup.restore(root.resolve("data"), timeline).status()).isZero();

      assertThat(Files.readString(archive.resolveSibling("backup.json")))
          .contains(keysAsJson(root.resolve("data/member/snap/db")));
    }
  }

  @Test
  void aMomentFromBeforeARestoreNeedsABumpAboveTheLaterTimeline() throws Exception {
    Path key = Files.write(directory.resolve("key"), Base64.getEncoder().encode(new byte[32]));
    unpack(RELEASED.resolve("1632d9fd/backup.tgz"), directory);
    SampleBackup backup = new SampleBackup(directory.resolve("backup"), key.toString());

    assertThat(backup.restore(directory.resolve("low"), "--revision=10", "--bump-revision=1000000000").err())
        .contains("raise --bump-revision");
    assertThat(backup.restore(directory.resolve("high"), "--revision=10", "--bump-revision=2000000000").status())
        .isZero();
  }

  private static List<Path> archives(String suffix) throws IOException {
    try (Stream<Path> files = Files.walk(RELEASED)) {
      List<Path> archives = files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
      assertThat(archives).isNotEmpty();
      return archives;
    }
  }

  private static void unpack(Path archive, Path target) throws IOException, InterruptedException {
    int status = new ProcessBuilder("tar", "-xf", archive.toString(), "-C", target.toString()).start().waitFor();
    if (status != 0 && archive.toString().endsWith(".xz")) { // GNU tar starts xz; BSD tar does not need it
      assumeTrue(isXzInstalled(), "xz is not installed");
    }
    assertThat(status).as(archive.toString()).isZero();
  }

  private static boolean isXzInstalled() throws InterruptedException {
    try {
      return new ProcessBuilder("xz", "--version").start().waitFor() == 0;
    } catch (IOException e) {
      return false;
    }
  }

  /// The field `kvs` of `etcdctl get -w json`.
  private static String keysAsJson(Path db) throws IOException {
    StringJoiner json = new StringJoiner(",", "\"kvs\":[", "]");
    Base64.Encoder base64 = Base64.getEncoder();
    try (StateMachine state = StateMachine.open(Disks.preferLinux(), db, StateOptions.defaults());
        KvView view = state.view()) {
      for (byte[] record : view.range(KeyRange.all(), RangeOptions.LATEST).kvs()) {
        KeyValue kv = KeyValue.parseFrom(record);
        json.add(
            "{\"key\":\"%s\",\"create_revision\":%d,\"mod_revision\":%d,\"version\":%d%s%s}"
                .formatted(
                    base64.encodeToString(kv.getKey().toByteArray()), kv.getCreateRevision(), kv.getModRevision(),
                    kv.getVersion(),
                    kv.getValue().isEmpty()
                        ? ""
                        : ",\"value\":\"" + base64.encodeToString(kv.getValue().toByteArray()) + "\"",
                    kv.getLease() == 0 ? "" : ",\"lease\":" + kv.getLease()));
      }
    }
    return json.toString();
  }

  private static String keys(Path archive) throws Exception {
    Path listed = archive.resolveSibling(archive.getFileName().toString().replace(".tar.xz", ".json"));
    Matcher count = COUNT.matcher(Files.readString(listed));
    assertThat(count.find()).isTrue();
    return count.group(1);
  }
}

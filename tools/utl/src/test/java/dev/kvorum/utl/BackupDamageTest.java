package dev.kvorum.utl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.env.Disks;
import dev.kvorum.env.store.FileStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `verify` and `restore` on a [SampleBackup] with one bad object.
class BackupDamageTest {
  private final Path temp;
  private final Path data;

  private enum Fault {
    REMOVED,
    CUT,
    ALTERED,
    REPLACED
  }

  BackupDamageTest(@TempDir Path temp) {
    this.temp = temp;
    this.data = temp.resolve("data");
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "encrypted"})
  void eachObjectInTurnIsNamedAndNeverRestored(String kind) throws IOException {
    SampleBackup sample = SampleBackup.copy(kind, temp.resolve("store"));
    List<Path> objects = sample.objects();
    Path lastSegment = objects.get(objects.size() - 3);
    for (Path object : objects) {
      byte[] intact = Files.readAllBytes(object);
      for (Fault fault : Fault.values()) {
        inject(fault, object, objects.get(objects.indexOf(object) ^ 1));
        Run verify = sample.run("verify");
        if (fault == Fault.REMOVED && object.equals(lastSegment)) {
          // No later object names it. It holds no entry.
          assertThat(verify.out()).contains("is intact up to revision 7");
        } else {
          assertThat(verify.status()).as("%s %s", fault, object).isOne();
          assertThat(verify.out() + verify.err()).contains(sample.root().relativize(object).toString());
        }
        assertRestoresAllOrOffersTheMomentBefore(sample, object);
        Files.write(object, intact);
      }
    }
  }

  private static void inject(Fault fault, Path object, Path other) throws IOException {
    byte[] bytes = Files.readAllBytes(object);
    switch (fault) {
      case REMOVED -> Files.delete(object);
      case CUT -> Files.write(object, Arrays.copyOf(bytes, bytes.length / 2));
      case REPLACED -> Files.write(object, Files.readAllBytes(other));
      case ALTERED -> {
        bytes[bytes.length / 2] ^= 1;
        Files.write(object, bytes);
      }
    }
  }

  /// The latest moment needs only one of the snapshots, and the segments 6 and 7.
  private void assertRestoresAllOrOffersTheMomentBefore(SampleBackup sample, Path bad) throws IOException {
    String sequence = bad.getFileName().toString().substring(0, 12);
    Long before = Map.of("000000000006", 4L, "000000000007", 6L).get(sequence);
    Run latest = sample.restore(data);
    if (before != null) {
      assertThat(latest.status()).isOne();
      assertThat(latest.err()).contains(sequence, "the nearest earlier moment is revision " + before);
      assertThat(data).doesNotExist();
      sample.restore(data, "--revision", before);
    }
    SampleBackup.assertHolds(data.resolve("member/snap/db"), before == null ? SampleBackup.LAST_REVISION : before);
    Disks.preferLinux().deleteTree(data);
  }

  /// As after a fault of the writer's memory.
  @ParameterizedTest
  @CsvSource({
    "1, hello, jello, .log records another result of entry 5 than the replay has",
    "3, reader, leader, '.snapshot holds other keys, leases or users than the log before it leads to'"
  })
  void aWrongEntryUnderAValidChecksumIsFoundByTheReplay(int segment, String right, String wrong, String problem)
      throws IOException {
    SampleBackup sample = SampleBackup.copy("plain", temp.resolve("store"));
    History history = History.all(new FileStore(Disks.preferLinux(), sample.root()), BackupKeys.NONE).getFirst();
    ObjectName name = Catalog.read(history).log().get(segment);
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    history.read(name, content);
    Charset bytes = StandardCharsets.ISO_8859_1;
    byte[] changed = content.toString(bytes).replace(right, wrong).getBytes(bytes);
    history.write(name, changed.length, out -> out.write(changed), new SplittableRandom(1));

    Run verify = sample.run("verify");

    assertThat(verify.status()).isOne();
    assertThat(verify.out()).contains(problem);
  }

  @Test
  void aMisspelledCommandFailsAndNamesTheRightOne() {
    for (String word : List.of("check", "verfy", "")) {
      Run run = Run.of("backup", word, "file:///absent");
      assertThat(run.status()).as(word).isNotZero();
      assertThat(run.err()).contains("unknown command", "verify");
    }
  }
}

package dev.kvorum.utl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.backuppb.Lineage;
import dev.kvorum.api.backuppb.SegmentHeader;
import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.format.Position;
import dev.kvorum.env.Disks;
import dev.kvorum.env.store.FileStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `backup prune` beside the [SampleBackup], which ends at revision 7.
class BackupPruneTest {
  private static final long SAMPLE_CLUSTER = 0xcdf818194e3a8c32L;

  private final SampleBackup sample;
  private final List<Path> sampleObjects;

  BackupPruneTest(@TempDir Path temp) throws IOException {
    sample = SampleBackup.copy("plain", temp);
    sampleObjects = sample.objects();
  }

  /// Its objects are empty, because only the replacement is read.
  private String addHistory(long clusterId, long revision, long millis) throws IOException {
    History history = new History(new FileStore(Disks.preferLinux(), sample.root()), BackupKeys.NONE, clusterId, 1);
    for (ObjectName.Kind kind : List.of(ObjectName.Kind.GAP, ObjectName.Kind.SNAPSHOT)) {
      ObjectName name = new ObjectName(kind, 1, 9, new Position(9, 0, revision, millis), 1, 0);
      history.store().put(history.pathOf(name), 0, out -> {});
    }
    return history.name();
  }

  @Test
  void aReplacedHistoryIsShownFirstAndDeletedOnlyWithYes() throws IOException {
    String old = addHistory(SAMPLE_CLUSTER, 5, 0);

    Run shown = sample.run("prune", "--older-than=1w");

    assertThat(shown.out()).containsPattern(old + ".*delete.*replaced by cdf818194e3a8c32-7534f947");
    assertThat(shown.err()).contains("Nothing was deleted");
    assertThat(sample.objects()).hasSize(sampleObjects.size() + 2);
    assertThat(sample.run("prune", "--yes").status()).isZero();
    assertThat(sample.objects()).isEqualTo(sampleObjects);
    assertThat(sample.root().resolve(old)).doesNotExist();
  }

  @Test
  void aDamagedHistoryReplacesNothing() throws IOException {
    String old = addHistory(SAMPLE_CLUSTER, 5, 0);
    Files.write(sampleObjects.get(6), new byte[0]);

    assertThat(sample.run("prune", "--yes").err()).contains("replaces no other history", "is cut short");
    assertThat(sample.root().resolve(old)).exists();
  }

  @Test
  void aHistoryWithoutKeysReplacesNothing() throws IOException {
    String old = addHistory(SAMPLE_CLUSTER, 1, 0);
    for (Path object : sampleObjects) {
      if (!object.getFileName().toString().contains("-r1-")) {
        Files.delete(object);
      }
    }

    assertThat(sample.run("prune", "--yes").err()).contains("it has no keys");
    assertThat(sample.root().resolve(old)).exists();
  }

  @Test
  void aHistoryThatBeganEmptyReplacesNothingAlthoughItHasKeysNow() throws IOException {
    History later = History.all(new FileStore(Disks.preferLinux(), sample.root()), BackupKeys.NONE).getFirst();
    ObjectName tail = Objects.requireNonNull(later.tail());
    ObjectName next = new ObjectName(ObjectName.Kind.LOG, tail.sequence() + 1, tail.index(), tail.end(), 1, tail.id());
    SegmentHeader header =
        SegmentHeader.newBuilder()
            .setName(next.toString())
            .setPrevious(tail.toString())
            .setLineage(Lineage.newBuilder().setBeganEmpty(true))
            .build();
    later.write(next, 0, header::writeDelimitedTo, new SplittableRandom(1));
    String old = addHistory(SAMPLE_CLUSTER, 5, 0);

    assertThat(sample.run("prune", "--yes").err()).contains("began empty");
    assertThat(sample.root().resolve(old)).exists();
  }

  @Test
  void theHistoryOfAnotherClusterHasToBeNamed() throws IOException {
    String other = addHistory(1, 5, 0);

    assertThat(sample.run("prune", "--yes").out()).containsPattern(other + ".*keep.*name it with --history");
    assertThat(sample.run("prune", "--yes", "--history", other).status()).isZero();
    assertThat(sample.objects()).isEqualTo(sampleObjects);
  }

  @Test
  void aHistoryWithHigherRevisionsNeedsForce() throws IOException {
    String ahead = addHistory(SAMPLE_CLUSTER, 8, 0);

    assertThat(sample.run("prune", "--yes", "--history", ahead).err()).contains(ahead + " must stay");
    assertThat(sample.run("prune", "--yes", "--history", ahead, "--force").status()).isZero();
    assertThat(sample.objects()).isEqualTo(sampleObjects);
  }

  @Test
  void aHistoryThatIsBeingWrittenStaysEvenWithForce() throws IOException {
    String live = addHistory(1, 1, System.currentTimeMillis());

    Run run = sample.run("prune", "--yes", "--force", "--history", live, "--older-than=2h");

    assertThat(run.status()).isNotZero();
    assertThat(run.out()).contains("written within --older-than");
    assertThat(sample.root().resolve(live)).exists();
  }

  @ParameterizedTest
  @CsvSource({
    "--older-than=30,            the number has no unit",
    "--older-than=6M,            must be at least 2h",
    "--force,                    need the name of a history",
    "--history=,                 need the name of a history",
    "--history=cdf818194e3a8c32, one of these full names"
  })
  void aBadFlagIsRefusedWithTheCause(String flag, String cause) throws IOException {
    Run run = sample.run("prune", "--yes", flag);

    assertThat(run.status()).isNotZero();
    assertThat(run.err()).contains(cause);
    assertThat(sample.objects()).isEqualTo(sampleObjects);
  }
}

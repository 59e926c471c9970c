package dev.kvorum.backup.ship;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.backup.NamedObjects;
import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.backup.restore.Chain;
import dev.kvorum.env.Clock;
import dev.kvorum.env.store.ObjectStore;
import dev.kvorum.testing.Combinations;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RetentionTest {
  private static final Clock CLOCK =
      new Clock() {
        @Override
        public long nanos() {
          return 0;
        }

        @Override
        public long wallMillis() {
          return 0;
        }
      };

  private final NamedObjects objects = new NamedObjects();
  private final BackupStatus status = new BackupStatus(CLOCK);
  private final Cleanup cleanup = new Cleanup(CLOCK, status, () -> false);

  /// All times are hours, and a snapshot is due every 10.
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "nothing is old enough,                   0 10 20 30,      35,   100, 1, 0",
    "the snapshot before the limit stays,     0 10 20 30,      35,   20,  1, 1",
    "the count outweighs the age,             0 10 20 30,      35,   1,   3, 1",
    "the count alone,                         0 10 20 30,      35,   0,   1, 3",
    "the only snapshot stays,                 0,               999,  1,   1, 0",
    "a clock jumps forward,                   0 10 20 9000,    9001, 50,  1, 0",
    "a second snapshot confirms the jump,     0 10 9000 9010,  9011, 50,  1, 1",
    "a date in the future blocks nothing,     0 9000 20 30 40, 45,   20,  1, 2",
    "a date in the far past expires no other, 50 60 0 80,      85,   40,  1, 0"
  })
  void snapshotsExpireByAgeAndCount(String description, String times, long now, long age, int count, int expired)
      throws IOException {
    List<ObjectName> snapshots = new ArrayList<>();
    ObjectName tail = objects.first();
    for (String time : times.split(" ", -1)) {
      tail = objects.log(tail, tail.index() + 1, TimeUnit.HOURS.toMillis(Long.parseLong(time)));
      snapshots.add(objects.snapshot(tail));
    }
    BackupOptions options = new BackupOptions(1, 1, TimeUnit.HOURS.toNanos(10), TimeUnit.HOURS.toNanos(age), count, 1);

    assertThat(Retention.oldestKept(snapshots, options, TimeUnit.HOURS.toMillis(now)))
        .isEqualTo(expired == 0 ? null : snapshots.get(expired));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void theCountAndEveryMomentWithinTheAgeStayRestorable(int size) throws IOException {
    for (List<Long> hours : Combinations.of(List.of(0L, 10L, 20L, 9_000L), size)) {
      NamedObjects history = new NamedObjects();
      List<ObjectName> log = new ArrayList<>(List.of(history.first()));
      List<ObjectName> snapshots = new ArrayList<>();
      for (long hour : hours) {
        log.add(history.log(log.getLast(), log.getLast().index() + 1, TimeUnit.HOURS.toMillis(hour)));
        snapshots.add(history.snapshot(log.getLast()));
      }
      for (List<Integer> limits : List.of(List.of(1, 0), List.of(1, 12), List.of(2, 1), List.of(3, 12))) {
        int count = limits.getFirst();
        long age = limits.getLast();
        BackupOptions options =
            new BackupOptions(1, 1, TimeUnit.HOURS.toNanos(10), TimeUnit.HOURS.toNanos(age), count, 1);

        ObjectName kept = Retention.oldestKept(snapshots, options, TimeUnit.HOURS.toMillis(25));

        if (kept != null) {
          int expired = snapshots.indexOf(kept);
          assertThat(size - expired).as("%s", hours).isGreaterThanOrEqualTo(count);
          assertThat(age == 0 || hours.stream().skip(expired).anyMatch(hour -> hour <= 25 - age))
              .as("%s: a snapshot that is older than the age stays", hours)
              .isTrue();
          assertThat(log).noneMatch(segment -> segment.index() > kept.index() && Retention.hasExpired(segment, kept));
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void onlyWhatAnIntactSnapshotReplacesIsDeleted(int size) throws IOException {
    for (List<Boolean> isIntact : Combinations.of(List.of(true, false), size)) {
      for (int kept = 0; kept < size; kept++) {
        NamedObjects stored = new NamedObjects();
        List<ObjectName> snapshots = new ArrayList<>();
        ObjectName tail = stored.first();
        for (boolean intact : isIntact) {
          tail = stored.log(tail, tail.index() + 1, 0);
          snapshots.add(stored.snapshot(tail));
          if (intact) {
            fill(snapshots.getLast(), stored.history());
          }
        }

        new Cleanup(CLOCK, status, () -> false).run(stored.history(), snapshots.get(kept));

        int oldest = Math.max(0, isIntact.subList(0, kept + 1).lastIndexOf(true));
        long lastIndex = tail.index();
        assertThat(Catalog.read(stored.history()).chains())
            .allMatch(chain -> chain.end().index() == lastIndex)
            .extracting(Chain::snapshot)
            .as("%s, from %d on", isIntact, kept)
            .isEqualTo(snapshots.subList(oldest, size));
      }
    }
  }

  @Test
  void aStoreThatDoesNotListUploadsIsCleanedUpWithoutAFailure() throws IOException {
    ObjectName tail = objects.first();
    objects.snapshot(tail);
    for (int i = 1; i < 1_002; i++) {
      tail = objects.log(tail, 10L * i, i);
    }
    ObjectName kept = objects.snapshot(tail);
    fill(kept, objects.history());
    History history = new History(new WithoutUploads(objects.history().store()), BackupKeys.NONE, 1, 1);

    cleanup.run(history, kept);

    assertThat(Catalog.read(history).objects()).containsOnlyKeys(tail, kept);
    assertThat(status.failures()).isZero();
  }

  private static void fill(ObjectName snapshot, History history) throws IOException {
    history.delete(List.of(snapshot));
    history.write(snapshot, 1, out -> out.write(1), new SplittableRandom(1));
  }

  private record WithoutUploads(ObjectStore store) implements ObjectStore {
    @Override
    public List<Item> list(String directory) throws IOException {
      return store.list(directory);
    }

    @Override
    public InputStream open(String name) throws IOException {
      return store.open(name);
    }

    @Override
    public void put(String name, long sizeHintBytes, Content content) throws IOException {
      store.put(name, sizeHintBytes, content);
    }

    @Override
    public void delete(List<String> names) throws IOException {
      store.delete(names);
    }

    @Override
    public void discardUploads(String directory) throws IOException {
      throw new IOException("AccessDenied");
    }
  }

  @Test
  void nothingIsDeletedIfTheSnapshotThatShouldStayIsGone() throws IOException {
    ObjectName first = objects.first();
    ObjectName old = objects.snapshot(first);
    ObjectName kept = objects.snapshot(objects.log(objects.log(first, 10, 1), 20, 2));
    objects.history().delete(List.of(kept));

    cleanup.deleteBefore(kept, objects.history());

    assertThat(objects.history().snapshots()).containsOnlyKeys(old);
    assertThat(Catalog.read(objects.history()).log()).hasSize(3);
  }

  @Test
  void aDeletionAcrossDirectoriesKeepsTheWholeChain() throws IOException {
    List<ObjectName> log = new ArrayList<>(List.of(objects.first()));
    for (int i = 1; i < 2_100; i++) {
      log.add(objects.log(log.getLast(), 10L * i, i));
    }
    objects.snapshot(log.getFirst());
    ObjectName kept = objects.after(log.get(1_500), ObjectName.Kind.SNAPSHOT, 15_005, 1_500);

    cleanup.deleteBefore(kept, objects.history());

    Catalog catalog = Catalog.read(objects.history());
    assertThat(catalog.chains()).containsExactly(new Chain(kept, log.subList(1_501, 2_100)));
    assertThat(catalog.log().getFirst()).isEqualTo(log.get(1_500));
    assertThat(objects.history().logDirectories()).hasSize(2);
    assertThat(objects.history().tail()).isEqualTo(log.getLast());
  }
}

package dev.kvorum.embed.months;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.restore.Catalog;
import dev.kvorum.backup.restore.Chain;
import dev.kvorum.backup.restore.Moment;
import dev.kvorum.backup.restore.Replay;
import dev.kvorum.backup.restore.Verification;
import dev.kvorum.backup.restore.Workspace;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disks;
import dev.kvorum.env.MemoryDisk;
import dev.kvorum.env.store.FileStore;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.RangeOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the promises of the continuous backup against the true time. The retention counts by the leaders' wall
/// clocks, so an age may be wrong by as much as these have been shifted, and by no more.
final class BackupCheck {
  /// Some rounds: to take a snapshot, to list it, and to delete what it replaces.
  private static final Duration DELAY = Cluster.BACKUP_INTERVAL.multipliedBy(4);
  /// Beyond this distance, a disturbance cannot make the wall clock show a time twice.
  private static final Duration REACH = Duration.ofHours(2L * Disturbances.SHIFT_HOURS_MAX).plus(DELAY);

  private final Agenda agenda;
  private final WatchedHistory history;
  private final Disturbances disturbances;
  private final Path directory;
  private final Duration retention;
  private @Nullable ObjectName newest;
  private Duration newestSince = Duration.ZERO;
  private int restoredTimes;

  BackupCheck(Agenda agenda, WatchedHistory history, Disturbances disturbances, Path directory, Duration retention) {
    this.agenda = agenda;
    this.history = history;
    this.disturbances = disturbances;
    this.directory = directory;
    this.retention = retention;
  }

  private History stored() throws IOException {
    List<History> all = History.all(new FileStore(Disks.portable(), directory), BackupKeys.NONE);
    assertThat(all).hasSize(1);
    return all.getFirst();
  }

  /// A new leader counts the age of the last snapshot by its own clock, and can wait for a whole interval more.
  void checkSnapshots() throws IOException {
    ObjectName last = stored().snapshots().lastKey();
    if (!last.equals(newest)) {
      newest = last;
      newestSince = agenda.now();
    }
    Duration spread = disturbances.spreadSince(newestSince.minus(Cluster.SNAPSHOT_INTERVAL));
    Duration delay = DELAY.plus(spread.isZero() ? Duration.ZERO : Cluster.SNAPSHOT_INTERVAL);
    assertThat(agenda.now().minus(newestSince))
        .as("the age of the newest snapshot")
        .isLessThan(Cluster.SNAPSHOT_INTERVAL.plus(delay));
  }

  void checkRetention() throws IOException {
    Catalog catalog = Catalog.read(stored());
    assertThat(catalog.spans()).as("a backup without gaps").hasSize(1);
    Chain span = catalog.spans().getFirst();
    assertThat(span.end().revision()).isGreaterThanOrEqualTo(history.revisionAt(agenda.now().minus(DELAY)));

    Duration spread = disturbances.spreadSince(agenda.now().minus(retention).minus(REACH.multipliedBy(2)));
    Duration ageMin = retention.minus(spread);
    Duration ageMax = retention.plus(spread).plus(Cluster.SNAPSHOT_INTERVAL.plus(DELAY).multipliedBy(2));
    long firstMax = history.revisionAt(Collections.max(List.of(agenda.now().minus(ageMin), DELAY)));
    assertThat(span.start().revision())
        .as("the first revision of the backup")
        .isBetween(history.revisionAt(agenda.now().minus(ageMax)), firstMax);

    long objectsMax = ageMax.dividedBy(Cluster.BACKUP_INTERVAL) * 5 / 4; // with snapshots and directories
    try (Stream<Path> files = Files.walk(directory)) {
      assertThat(files.count()).as("files in the store").isLessThan(objectsMax);
    }
  }

  /// Restores a random past time. Near a disturbance the restore may refuse, but it never gives another state.
  void checkRestoreByTime() throws IOException {
    Duration time = agenda.now().minus(DELAY).minus(agenda.upTo(retention.minus(DELAY)));
    boolean mayHaveExpired = agenda.now().minus(time).plus(disturbances.spreadSince(time)).compareTo(retention) > 0;
    // The backup learns of a jump from the times of its uploads, so it misses the part between two of them.
    boolean isAtJump = !disturbances.isSteady(time.minus(Cluster.BACKUP_INTERVAL), time.plus(Cluster.BACKUP_INTERVAL));
    if (time.compareTo(DELAY) < 0 || mayHaveExpired || isAtJump) {
      return;
    }
    try (Replay replay = restore(new Moment.AtTime(disturbances.leaderWallMillis(time)))) {
      assertThat(replay.position().revision()).as("the revision of %s", time).isEqualTo(history.revisionAt(time));
      restoredTimes++;
    } catch (IOException refusal) {
      if (disturbances.isSteady(time.minus(REACH), time.plus(REACH))) {
        throw refusal;
      }
      assertThat(refusal.getMessage()).containsAnyOf("set back", "has no record", "does not cover", "has restarted");
    }
  }

  int restoredTimes() {
    return restoredTimes;
  }

  void checkLatest(Map<String, String> acknowledged) throws IOException, InterruptedException {
    agenda.pass(DELAY);
    assertThat(Verification.run(Catalog.read(stored()), workspace()).problems()).isEmpty();
    try (Replay replay = restore(new Moment.Latest()); KvView view = replay.machine().view()) {
      Map<String, String> restored = new TreeMap<>();
      for (byte[] row : view.range(KeyRange.prefix(Bytes.utf8(Cluster.QUOTA_PREFIX)), RangeOptions.LATEST).kvs()) {
        KeyValue pair = KeyValue.parseFrom(row);
        restored.put(pair.getKey().toStringUtf8(), pair.getValue().toStringUtf8());
      }
      assertThat(restored).isEqualTo(acknowledged);
    }
  }

  private Replay restore(Moment moment) throws IOException {
    return Replay.to(moment, Catalog.read(stored()), workspace());
  }

  private static Workspace workspace() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    Path restored = Path.of("/restored").toAbsolutePath();
    disk.createDirectories(restored);
    return new Workspace(disk, restored.resolve("db"), Runnable::run, Workspace.Listener.NONE);
  }
}

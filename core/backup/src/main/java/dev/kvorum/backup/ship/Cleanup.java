package dev.kvorum.backup.ship;

import dev.kvorum.backup.format.DamagedObjectException;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.format.WrongKeyException;
import dev.kvorum.env.Clock;
import dev.kvorum.env.FailureReason;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Deletes what [Retention] has found expired, after it has read back the snapshot that replaces it. It writes nothing,
/// so it works on a full store. Owned by the snapshots' [StoreLoop].
final class Cleanup {
  private static final String CHECK = "read back a snapshot";
  private static final String DISCARD = "discard unfinished uploads";

  /// A store that forbids deletions is not asked for the same snapshot more often than this.
  private static final long CHECK_VALID_NANOS = TimeUnit.HOURS.toNanos(1);

  private final Clock clock;
  private final BackupStatus status;
  private final BooleanSupplier isStopped;
  private final Set<ObjectName> unreadable = new TreeSet<>();

  private @Nullable ObjectName checked;
  private long checkedAtNanos;

  Cleanup(Clock clock, BackupStatus status, BooleanSupplier isStopped) {
    this.clock = clock;
    this.status = status;
    this.isStopped = isStopped;
  }

  /// Also discards the unfinished uploads of snapshots, so this member must not be uploading one.
  ///
  /// @param kept see [Retention#oldestKept]
  void run(History history, @Nullable ObjectName kept) throws IOException {
    discardUploads(history, ObjectName.SNAPSHOT_DIRECTORY);
    if (kept == null) {
      return;
    }
    List<ObjectName> snapshots = List.copyOf(history.snapshots().keySet());
    unreadable.retainAll(snapshots);
    ObjectName replacement = Retention.replacement(snapshots, kept, unreadable);
    while (replacement != null && !isIntact(replacement, history)) {
      unreadable.add(replacement);
      replacement = Retention.replacement(snapshots, kept, unreadable);
    }
    if (replacement != null) {
      deleteBefore(replacement, history);
    }
  }

  private boolean isIntact(ObjectName snapshot, History history) throws IOException {
    if (snapshot.equals(checked) && clock.nanos() - checkedAtNanos < CHECK_VALID_NANOS) {
      return true;
    }
    try {
      history.read(snapshot, new Sink());
    } catch (DamagedObjectException | WrongKeyException e) {
      status.failed(CHECK, e);
      return false;
    }
    status.succeeded(CHECK);
    checked = snapshot;
    checkedAtNanos = clock.nanos();
    return true;
  }

  /// Deletes nothing if the store has lost `kept`. The snapshots go last, so that an interrupted deletion is found due
  /// again.
  void deleteBefore(ObjectName kept, History history) throws IOException {
    SortedMap<ObjectName, Long> snapshots = history.snapshots();
    if (!snapshots.containsKey(kept)) {
      return;
    }
    for (String directory : history.logDirectories()) {
      Set<ObjectName> segments = history.objectsIn(directory).keySet();
      List<ObjectName> expired = segments.stream().filter(each -> Retention.hasExpired(each, kept)).toList();
      if (!expired.isEmpty() && expired.size() == segments.size()) {
        discardUploads(history, directory);
      }
      history.delete(expired);
      if (segments.stream().anyMatch(each -> each.sequence() >= kept.sequence())) {
        break;
      }
    }
    history.delete(List.copyOf(snapshots.headMap(kept).keySet()));
  }

  /// The backup works without the right to list uploads, so a refusal does not count as a failure.
  private void discardUploads(History history, String directory) {
    try {
      history.discardUploads(directory);
      status.succeeded(DISCARD);
    } catch (IOException e) {
      status.warn(DISCARD, FailureReason.sentence(e));
    }
  }

  /// Drops the content, and ends the download when the member stops.
  private final class Sink extends OutputStream {
    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (isStopped.getAsBoolean()) {
        throw new IOException("the member has stopped");
      }
    }
  }
}

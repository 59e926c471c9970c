package dev.kvorum.backup.ship;

import dev.kvorum.api.backuppb.Lineage;
import dev.kvorum.api.backuppb.Owner;
import dev.kvorum.api.backuppb.SegmentHeader;
import dev.kvorum.backup.format.DamagedObjectException;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.format.Position;
import dev.kvorum.env.store.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Appends segments to one history, by what the store held at [#resume]. Owned by the log's [StoreLoop].
final class SegmentWriter {
  private static final long SEGMENT_BYTES_MAX = 4 << 20;

  private final History history;
  private final BackupTarget target;
  private final BackupStatus status;
  private final FailureListener failures;
  private final SegmentHeader.Builder header = SegmentHeader.newBuilder();

  private @Nullable ObjectName tail;
  private @Nullable ObjectName snapshot;
  private @Nullable ObjectName oldestKept;

  /// An old key was removed from the key file too early.
  private boolean lacksSnapshotKey;

  /// Whether the next round writes a segment even without entries. Such a segment shows that the cluster was idle, and
  /// it names the newest objects, so that their loss can be noticed.
  private boolean isSegmentDue = true;

  @FunctionalInterface
  interface FailureListener {
    /// @param oldestKept as in [Shipment]
    void writeFailed(History history, @Nullable ObjectName oldestKept);
  }

  SegmentWriter(
      History history, BackupTarget target, BackupStatus status, FailureListener failures, long leaseTtlMinSeconds) {
    this.history = history;
    this.target = target;
    this.status = status;
    this.failures = failures;
    header.setLeaseTtlMinSeconds(leaseTtlMinSeconds);
    BackupOptions options = target.options();
    header.setIdleMillis(TimeUnit.NANOSECONDS.toMillis(options.idleNanos() + options.intervalNanos()));
  }

  /// @param stored the last segment, which must be of the same log as `log`; null to begin the history
  void resume(@Nullable ObjectName stored, BufferedLog log, OtherHistories others) throws IOException {
    List<ObjectName> snapshots = List.copyOf(history.snapshots().keySet());
    snapshot = snapshots.isEmpty() ? null : snapshots.getLast();
    oldestKept = Retention.oldestKept(snapshots, target.options(), log.end().timeMillis());
    header.setSnapshot(Objects.toString(snapshot, ""));
    retainFrom(oldestKept);
    tail = stored;
    if (stored == null) {
      header.setLineage(others.complete(header.getLineage()));
      appendGap(log, "the backup begins");
      return;
    }
    try {
      SegmentHeader last = history.readHeader(stored);
      header.setSpanStartIndex(last.getSpanStartIndex()).setLineage(others.complete(last.getLineage()));
      retainFrom(ObjectName.parse(last.getRetainedFrom()));
    } catch (DamagedObjectException e) {
      requireNoOtherWriter();
      retainFrom(snapshots.isEmpty() ? null : snapshots.getFirst());
      appendGap(log, String.valueOf(e.getMessage()));
    }
    lacksSnapshotKey = snapshot != null && history.needsOtherKey(snapshot);
    long neededAfter = snapshot == null ? Long.MAX_VALUE : Math.max(snapshot.index(), header.getSpanStartIndex());
    ObjectName broken = MissingSegments.findBrokenLink(history, tail(), neededAfter);
    if (broken != null) {
      requireNoOtherWriter();
      header.setSpanStartIndex(broken.afterIndex());
      status.gapRecorded(history.pathOf(broken.sequence() - 1), "the object is missing");
    }
  }

  /// A member that was paused may not know yet that another one leads. What that one's retention deletes is no gap.
  private void requireNoOtherWriter() throws IOException {
    ObjectName last = history.tail();
    if (last != null && last.compareTo(tail()) > 0) {
      throw new IOException("another member has continued the backup");
    }
  }

  private void retainFrom(@Nullable ObjectName kept) {
    ObjectName before = ObjectName.parse(header.getRetainedFrom());
    if (kept != null && (before == null || kept.compareTo(before) > 0)) {
      header.setRetainedFrom(kept.toString());
    }
  }

  /// Call it before a [#resume] that begins the history.
  void beginEmpty() {
    header.setLineage(Lineage.newBuilder().setBeganEmpty(true));
  }

  Lineage lineage() {
    return header.getLineage();
  }

  /// For all further segments.
  void setOwner(Owner owner) {
    header.setOwner(owner);
  }

  ObjectName tail() {
    return Objects.requireNonNull(tail);
  }

  Shipment ship(BufferedLog log) throws IOException {
    if (log.afterIndex() > tail().index()) {
      appendGap(log, "entries " + (tail().index() + 1) + " to " + log.afterIndex() + " were no longer in memory");
    } else if (log.end().index() > tail().index()) {
      appendEntries(log);
    } else if (isSegmentDue) {
      append(ObjectName.Kind.LOG, List.of(), endOf(log));
    }
    boolean isRestorable = snapshot != null && !lacksSnapshotKey && snapshot.index() >= header.getSpanStartIndex();
    return new Shipment(history, tail(), snapshot, isRestorable, oldestKept);
  }

  /// Does nothing if `log` does not reach back to the tail.
  void appendEntries(BufferedLog log) throws IOException {
    long bytesMax = Math.min(SEGMENT_BYTES_MAX, target.options().bufferBytesMax() / 4);
    while (log.afterIndex() <= tail().index() && tail().index() < log.end().index()) {
      BufferedLog.Cut cut = log.cut(tail().index(), bytesMax);
      append(ObjectName.Kind.LOG, cut.records(), cut.end());
    }
  }

  /// The point from which `log` can go on. It is after the last request if only other entries lie between.
  private Position endOf(BufferedLog log) {
    Position end = log.end();
    if (tail != null && tail.index() >= Math.max(end.index(), log.afterIndex())) {
      return tail.end().at(end.timeMillis());
    }
    return end.index() >= log.afterIndex() ? end : new Position(log.afterIndex(), 0, end.revision(), end.timeMillis());
  }

  private void appendGap(BufferedLog log, String reason) throws IOException {
    boolean isFirst = tail == null;
    Position end = endOf(log);
    header.setSpanStartIndex(end.index()).setGapReason(reason);
    append(ObjectName.Kind.GAP, List.of(), end);
    header.clearGapReason();
    if (!isFirst) {
      status.gapRecorded(history.pathOf(tail()), reason);
    }
  }

  private void append(ObjectName.Kind kind, List<ByteBuffer> records, Position end) throws IOException {
    ObjectName before = tail == null ? snapshot : tail;
    ObjectName name =
        new ObjectName(
            kind,
            before == null ? 1 : before.sequence() + 1,
            kind == ObjectName.Kind.GAP ? end.index() : tail().index(),
            end,
            target.newId(),
            tail == null ? 0 : tail.id());
    SegmentHeader head = header.setName(name.toString()).setPrevious(Objects.toString(tail, "")).build();
    ObjectStore.Content content =
        out -> {
          head.writeDelimitedTo(out);
          for (ByteBuffer each : records) {
            out.write(each.array(), each.arrayOffset(), each.limit());
          }
        };
    long size = head.getSerializedSize() + records.stream().mapToLong(ByteBuffer::limit).sum();
    try {
      history.write(name, size, content, target.random());
    } catch (IOException e) {
      failures.writeFailed(history, oldestKept);
      throw e;
    }
    tail = name;
    isSegmentDue = name.hasEntries();
  }
}

package dev.kvorum.backup.ship;

import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.member.MemberView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds this cluster's history in the store, and continues it. Owned by the log's [StoreLoop].
final class LogShipper {
  private static final Logger LOG = LoggerFactory.getLogger(LogShipper.class);

  private final MemberView local;
  private final BackupTarget target;
  private final BackupStatus status;
  private final HistoryMarker marker;
  private final SegmentWriter.FailureListener failures;

  private @Nullable SegmentWriter writer;
  /// Whether the writer is of the present leadership. Other leaders may have written far beyond an older one.
  private boolean isWriterCurrent;
  private List<History> listed = List.of();
  private volatile String unrestored = "";
  private volatile String replacing = "";

  /// The last segment of a history.
  record Tail(History history, ObjectName segment) {}

  LogShipper(
      MemberView local, BackupTarget target, BackupStatus status, HistoryMarker marker,
      SegmentWriter.FailureListener failures) {
    this.local = local;
    this.target = target;
    this.status = status;
    this.marker = marker;
    this.failures = failures;
  }

  /// The tails of all histories with this cluster's ID, the furthest first.
  List<Tail> readTails() throws IOException {
    List<Tail> tails = new ArrayList<>();
    listed = History.all(target.store(), target.keys());
    for (History history : listed) {
      ObjectName segment = history.clusterId() == local.clusterId() ? history.tail() : null;
      if (segment != null) {
        tails.add(new Tail(history, segment));
      }
    }
    tails.sort(Comparator.comparing(Tail::segment).reversed());
    return tails;
  }

  /// @param tails null to go on where the last call has ended
  /// @param log has all entries that were committed when `tails` was read
  Shipment ship(@Nullable List<Tail> tails, BufferedLog log) throws IOException {
    if (tails != null) {
      writer = resume(tails, log);
      isWriterCurrent = true;
    }
    Objects.requireNonNull(writer).setOwner(Owners.of(local));
    return writer.ship(log);
  }

  /// See [OtherHistories#unrestored]. Any thread.
  String unrestored() {
    return unrestored;
  }

  /// See [OtherHistories#replacing]. Any thread.
  String replacing() {
    return replacing;
  }

  /// For a member that no longer leads: sends the remaining entries, in case that no other member takes over.
  void flush(BufferedLog log) throws IOException {
    if (isWriterCurrent) {
      isWriterCurrent = false;
      Objects.requireNonNull(writer).appendEntries(log);
    }
  }

  private SegmentWriter resume(List<Tail> tails, BufferedLog log) throws IOException {
    int marked = marker.read();
    Tail own = tails.stream().filter(tail -> tail.history().id() == marked).findFirst().orElse(null);
    // The log of a clone can still contain the tail of its original, so a marked history comes first.
    for (Tail tail : marked != 0 && own == null ? List.<Tail>of() : tails) {
      BufferedLog.Relation relation = log.relationTo(tail.segment().end());
      boolean isOwnWork = writer != null && tail.segment().equals(writer.tail());
      boolean isPossible = tail.equals(own) && relation == BufferedLog.Relation.UNKNOWN;
      if (isOwnWork || isPossible || relation == BufferedLog.Relation.CONTAINS) {
        return open(tail.history(), tail.segment(), log);
      }
    }
    int id = own == null && marked != 0 ? marked : target.newId();
    History history = new History(target.store(), target.keys(), local.clusterId(), id);
    SegmentWriter first = open(history, null, log);
    if (own == null && writer != null) {
      status.gapRecorded(history.name(), "the log has vanished from the store");
    } else if (!tails.isEmpty()) {
      LOG.atWarn()
          .addKeyValue("history", history.name())
          .addKeyValue("others", tails.stream().map(tail -> tail.history().name()).toList())
          .log("the store holds other backups with this cluster ID, which this cluster does not continue");
    } else if (marked != 0) {
      LOG.atWarn()
          .addKeyValue("history", history.name())
          .log("the store lacks this cluster's earlier backup; unless --backup-url is new, check the mount");
    }
    return first;
  }

  private SegmentWriter open(History history, @Nullable ObjectName tail, BufferedLog log) throws IOException {
    marker.write(history.id());
    long leaseTtlMinSeconds = local.storage().leaseTtlMinSeconds();
    SegmentWriter opened = new SegmentWriter(history, target, status, failures, leaseTtlMinSeconds);
    opened.setOwner(Owners.of(local));
    if (tail == null && log.beganEmpty()) {
      opened.beginEmpty();
    }
    OtherHistories others = new OtherHistories(listed.stream().filter(each -> !each.equals(history)).toList(), status);
    opened.resume(tail, log, others);
    unrestored = others.unrestored(opened.lineage(), log.end().revision());
    replacing = others.replacing(history, opened.lineage(), Owners.of(local));
    if (writer == null || !Objects.equals(tail, writer.tail())) {
      LOG.atInfo()
          .addKeyValue("history", history.name())
          .addKeyValue("encrypted", !target.keys().isEmpty())
          .log(tail == null ? "this member has begun a new backup" : "this member continues the backup");
    }
    return opened;
  }
}

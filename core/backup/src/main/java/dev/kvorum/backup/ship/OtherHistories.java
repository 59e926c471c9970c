package dev.kvorum.backup.ship;

import dev.kvorum.api.backuppb.Lineage;
import dev.kvorum.api.backuppb.Owner;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.restore.HistoryEnd;
import dev.kvorum.backup.restore.HistoryOrigin;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The histories in the store that this cluster does not write. They are listed only if a question needs that, and
/// once at most. A failure of that listing does not stop the backup. Owned by the log's [StoreLoop].
final class OtherHistories {
  private static final String LIST = "list the other histories";

  private final List<History> histories;
  private final BackupStatus status;
  private @Nullable List<HistoryEnd> ends;
  private boolean hasFailed;

  OtherHistories(List<History> histories, BackupStatus status) {
    this.histories = histories;
    this.status = status;
  }

  /// `lineage` with the ends of the other histories, unless it has them already.
  Lineage complete(Lineage lineage) {
    if (lineage.getIsComplete()) {
      return lineage;
    }
    List<Long> ids = ends().stream().map(HistoryEnd::id).toList();
    return lineage.toBuilder().clearEarlierEnds().addAllEarlierEnds(ids).setIsComplete(!hasFailed).build();
  }

  /// The name of a history whose keys this cluster may have lost, or the empty string. Once the cluster has keys of its
  /// own, a history that still grows is taken for that of another cluster.
  ///
  /// @param revision of this cluster
  String unrestored(Lineage lineage, long revision) {
    boolean isEmpty = !HistoryEnd.hasKeys(revision);
    if (!isEmpty && (!lineage.getBeganEmpty() || lineage.getEarlierEndsCount() == 0)) {
      return "";
    }
    return ends().stream()
        .filter(end -> HistoryEnd.hasKeys(end.revision()))
        .filter(end -> isEmpty || lineage.getEarlierEndsList().contains(end.id()))
        .max(Comparator.comparingLong(HistoryEnd::revision))
        .map(end -> end.history().name())
        .orElse("");
  }

  /// The name of a history that has begun with data after `own`, at the addresses of this cluster, or the empty string.
  /// These members have then missed a restore or a recovery, and reach no member that could tell them.
  String replacing(History own, Lineage lineage, Owner owner) {
    for (History history : histories) {
      boolean isEarlier = lineage.getEarlierEndsList().stream().anyMatch(id -> HistoryEnd.isEndOf(id, history));
      try {
        HistoryEnd end = isEarlier || history.clusterId() == own.clusterId() ? null : HistoryEnd.read(history);
        if (end != null && HistoryOrigin.read(end).hasTakenPlaceOf(own, owner)) {
          return history.name();
        }
      } catch (IOException e) {
        // the next listing reads it again
      }
    }
    return "";
  }

  private List<HistoryEnd> ends() {
    if (ends == null) {
      ends = new ArrayList<>();
      for (History history : histories) {
        try {
          Optional.ofNullable(HistoryEnd.read(history)).ifPresent(ends::add);
        } catch (IOException e) {
          hasFailed = true;
          status.failed(LIST, e);
        }
      }
      if (!hasFailed) {
        status.succeeded(LIST);
      }
    }
    return ends;
  }
}

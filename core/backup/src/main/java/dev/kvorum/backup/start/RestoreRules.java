package dev.kvorum.backup.start;

import dev.kvorum.backup.restore.HistoryEnd;
import dev.kvorum.backup.start.StoredHistory.Relation;
import dev.kvorum.member.bootstrap.RestoreSource;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decides which history empty members restore by themselves. A pure function.
///
/// @param reserved the revisions at which earlier automatic restores began
record RestoreRules(List<StoredHistory> histories, Set<Long> reserved) {
  private static final String BY_HAND =
      "restore a history with `etcdutl backup restore`. For a new, empty cluster, use another --backup-url";

  sealed interface Decision {
    /// No history holds data.
    record Nothing() implements Decision {}

    record Wait(String why, String next) implements Decision {}

    /// @param revision at which the restored cluster begins
    record Restore(StoredHistory history, long revision) implements Decision {}
  }

  Decision decide() {
    List<StoredHistory> withData = withData();
    if (withData.isEmpty()) {
      return new Decision.Nothing();
    }
    List<StoredHistory> related =
        withData.stream().filter(each -> each.relation() != Relation.FOREIGN && !isUnusedRestore(each)).toList();
    List<StoredHistory> latest = related.stream().filter(each -> !isReplaced(each, related)).toList();
    if (latest.isEmpty()) {
      return new Decision.Wait("the backup has data, but no history of these members: " + describe(withData), BY_HAND);
    } else if (latest.size() > 1) {
      return new Decision.Wait(
          "the backup has several histories that may be the latest: " + describe(latest),
          "delete those that are not wanted, or " + BY_HAND);
    }
    StoredHistory chosen = latest.getFirst();
    if (chosen.relation() != Relation.OWN) {
      return new Decision.Wait("the backup cannot be restored automatically: " + describe(latest), BY_HAND);
    } else if (histories.stream().anyMatch(each -> each.relation() == Relation.OWN && !each.isSilent())) {
      return new Decision.Wait(
          "the backup " + chosen.name() + " has not been silent for long enough, so its cluster may still run",
          "the members restore it after some minutes without a new object. A clone needs another --backup-url");
    }
    long highest =
        Stream.concat(histories.stream().map(StoredHistory::revision), reserved.stream()).reduce(0L, Math::max);
    return new Decision.Restore(chosen, Math.addExact(highest, RestoreSource.REVISION_BUMP));
  }

  /// A cluster without keys can have users, but it must not stand in for one with keys.
  private List<StoredHistory> withData() {
    List<StoredHistory> withKeys = histories.stream().filter(each -> HistoryEnd.hasKeys(each.revision())).toList();
    return withKeys.isEmpty()
        ? histories.stream().filter(each -> each.hasSnapshot() && each.relation() != Relation.FOREIGN).toList()
        : withKeys;
  }

  /// Whether a restored cluster was lost before its first snapshot and its first write.
  private boolean isUnusedRestore(StoredHistory history) {
    return !history.hasSnapshot() && reserved.contains(history.revision());
  }

  /// A history that has grown since its successor began has another end, so that successor was a clone.
  private static boolean isReplaced(StoredHistory history, List<StoredHistory> related) {
    return related.stream().anyMatch(other -> other.replacedEnds().contains(history.endId()));
  }

  private static String describe(List<StoredHistory> histories) {
    return histories.stream()
        .map(each -> each.remark().isEmpty() ? each.name() : each.name() + " (" + each.remark() + ")")
        .collect(Collectors.joining(", "));
  }
}

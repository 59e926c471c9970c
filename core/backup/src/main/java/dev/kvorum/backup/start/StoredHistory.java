package dev.kvorum.backup.start;

import java.util.List;

/// What an empty member has seen of one history.
///
/// @param endId see [dev.kvorum.backup.restore.HistoryEnd#id]
/// @param revision at its end
/// @param replacedEnds of the histories that its cluster has succeeded, if that cluster began with data
/// @param isSilent whether it has not grown for several times as long as its cluster stays idle
/// @param remark why the relation is not [Relation#OWN]
record StoredHistory(
    String name, long endId, long revision, boolean hasSnapshot, Relation relation, List<Long> replacedEnds,
    boolean isSilent, String remark) {

  /// How the cluster that wrote the last segment relates to the listed members.
  enum Relation {
    /// It had their token, and only their peer URLs.
    OWN,
    /// It had their token and some of their peer URLs. Its other members may still have data.
    LARGER,
    FOREIGN,
    /// The segment does not say, or cannot be read.
    UNKNOWN
  }
}

package dev.kvorum.member.bootstrap;

import dev.kvorum.api.clusterpb.ClusterCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the continuous backup for `etcdctl cluster`. Thread-safe, and each method waits for the store.
public interface BackupAccess {
  /// A state that the backup holds.
  ///
  /// @param term of the entry at `index`; 0 if it is unknown
  /// @param bytes a lower bound for the size of its database
  /// @param highestRevision that a client of the history's cluster, or of an earlier restore, is known to have seen
  record Point(
      String history, long clusterId, long index, long term, long revision, String time, long bytes,
      long highestRevision) {}

  /// Hears how far a replay has come.
  @FunctionalInterface
  interface Progress {
    /// @throws IOException to end the replay
    void report(String activity) throws IOException;
  }

  /// The end of the first of these clusters' histories that has a snapshot, or null.
  @Nullable Point end(List<Long> clusterIds) throws IOException;

  /// The moment of a restore, in the first of these clusters' histories that covers it. For a time, the result can be a
  /// few revisions too late.
  Point find(ClusterCommand command, List<Long> clusterIds) throws IOException;

  /// Writes that moment to `database`, which is not synced.
  Point write(ClusterCommand command, String history, Path database, Progress progress) throws IOException;

  /// Records in the store that a restored cluster begins at `revision`.
  void reserve(long revision, String history) throws IOException;
}

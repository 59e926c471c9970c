package dev.kvorum.member.bootstrap;

import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.healingpb.MemberSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the continuous backup for `etcdctl cluster`. Thread-safe. The methods that throw wait for the store.
public interface BackupAccess {

  /// A state that the backup holds.
  ///
  /// @param term of the entry at `index`; 0 if it is unknown
  /// @param bytes a lower bound for the size of its database
  record Point(String history, long clusterId, long index, long term, long revision, String time, long bytes) {}

  /// The end of one timeline in the store.
  ///
  /// @param endId changes with each new segment
  /// @param writtenAtMillis by the clock of the writer
  /// @param idleMillis its cluster stores a segment at least this often
  /// @param peerUrls of the voters of its cluster; empty if they are unknown
  /// @param earlier the names of the timelines that existed when this one began
  /// @param isMarked whether this member's data directory names it as the timeline of its cluster
  record Timeline(
      String name, long clusterId, long endId, long index, long revision, long writtenAtMillis, long idleMillis,
      List<String> peerUrls, List<String> earlier, boolean beganEmpty, boolean isMarked) {}

  /// @param highestRevision of all timelines, and of the successors that have announced themselves
  record Listing(List<Timeline> timelines, long highestRevision) {}

  /// Hears how far a long read has come.
  @FunctionalInterface
  interface Progress {
    /// @throws IOException to end the read
    void report(String activity) throws IOException;
  }

  /// Adds the URL of the store, and the keys.
  void describe(MemberSettings.Builder settings);

  /// The time between two segments of a busy cluster.
  long intervalNanos();

  Listing list(Progress progress) throws IOException;

  /// The end of the command's history. If it names none, that of the first of these clusters' histories that has a
  /// snapshot, or null.
  @Nullable Point end(ClusterCommand command, List<Long> clusterIds) throws IOException;

  /// The moment of a restore, in the first of these clusters' histories that covers it. For a time, the result can be a
  /// few revisions too late.
  Point find(ClusterCommand command, List<Long> clusterIds) throws IOException;

  /// Writes that moment to `database`, which is not synced.
  ///
  /// @throws dev.kvorum.state.keys.TooManyKeysException if the keys and leases need more memory than `keyBytesMax`
  void write(ClusterCommand command, String history, Path database, long keyBytesMax, Progress progress)
      throws IOException;

  /// Records in the store that a successor begins at `revision`.
  ///
  /// @param source of its data, for operators
  void reserve(long revision, String source) throws IOException;
}

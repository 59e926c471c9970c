package dev.kvorum.ctl;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.ToolException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;

/// The backup of one cluster at a URL.
///
/// @param name begins with the cluster ID
record BackupHistory(String name, long lastRevision, long lastTimeMillis) {
  /// The only history, or else the only history of the cluster.
  ///
  /// @param clusterId 0 if it is unknown
  static BackupHistory choose(List<BackupHistory> all, long clusterId) throws ToolException {
    if (all.isEmpty()) {
      throw new ToolException(ExitStatus.ERROR, "the backup has no snapshot");
    }
    List<BackupHistory> candidates = all.stream().filter(each -> all.size() == 1 || each.isOf(clusterId)).toList();
    if (candidates.size() == 1) {
      return candidates.getFirst();
    }
    StringBuilder message = new StringBuilder("the URL holds several timelines; choose with --backup-history:");
    for (BackupHistory history : all) {
      message.append("\n  ").append(history.name).append(", up to ").append(history.end());
    }
    throw new ToolException(ExitStatus.ERROR, message.toString());
  }

  boolean isOf(long clusterId) {
    return name.startsWith(HexFormat.of().toHexDigits(clusterId));
  }

  String end() {
    return "revision " + lastRevision + " at " + Instant.ofEpochMilli(lastTimeMillis);
  }
}

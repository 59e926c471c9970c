package dev.kvorum.node;

import dev.kvorum.backup.ship.BackupOptions;
import dev.kvorum.backup.ship.BackupStatus;
import dev.kvorum.member.metrics.MetricsRegistry;

/// The metrics of the continuous backup. Only a member with `--backup-url` has them.
final class BackupMetrics {
  private BackupMetrics() {}

  static void addTo(MetricsRegistry registry, BackupStatus status, BackupOptions options) {
    registry
        .gauge(
            "kvorum_backup_lag_seconds",
            "The time since the backup last held all committed entries. Followers get the value from the leader.")
        .readFrom(() -> status.progress().getLagNanos() / 1e9);
    registry
        .gauge("kvorum_backup_index", "The index of the last log entry in the backup.")
        .readFrom(() -> (double) status.progress().getIndex());
    registry
        .gauge("kvorum_backup_last_snapshot_timestamp_seconds", "When the newest snapshot was taken; 0 if unknown.")
        .readFrom(() -> status.progress().getSnapshotMillis() / 1e3);
    registry
        .gauge("kvorum_backup_snapshot_interval_seconds", "The value of --backup-snapshot-interval.")
        .readFrom(() -> options.snapshotNanos() / 1e9);
    registry
        .gauge("kvorum_backup_buffer_bytes", "The memory of the log entries that wait for the store.")
        .readFrom(() -> (double) status.bufferBytes());
    registry
        .counter("kvorum_backup_failures_total", "This member's failed operations on the store.")
        .readFrom(status::failures);
    registry
        .counter("kvorum_backup_gaps_total", "The gaps in the backup that this member has recorded.")
        .readFrom(status::gaps);
    registry
        .gauge("kvorum_backup_not_restored", "Whether this cluster began empty beside a backup with data.")
        .readFrom(() -> status.progress().getUnrestoredHistory().isEmpty() ? 0.0 : 1.0);
  }
}

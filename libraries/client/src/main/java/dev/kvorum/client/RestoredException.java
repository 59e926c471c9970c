package dev.kvorum.client;

/// A watch cannot continue, because the cluster no longer has the history that the watch has reported. This happens
/// when the cluster is restored from a backup. The remedy is the same as after a compaction: read the keys again, and
/// watch from the revision of that read. That revision can be lower than earlier ones.
public final class RestoredException extends CompactedException {
  private static final long serialVersionUID = 1L;

  /// @param evidence what shows that the history is different
  RestoredException(long wantedRevision, String evidence) {
    super("the cluster was restored from a backup or replaced: " + evidence, wantedRevision, 0);
  }
}

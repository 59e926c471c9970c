package dev.kvorum.member.metrics;

import dev.kvorum.state.KvUse;
import org.jspecify.annotations.Nullable;

/// Counts and measures what a member does. Called on whatever thread does it: must not block.
public interface Meters {
  Meters NONE = new Meters() {};

  /// The cluster speaks `version` (`major.minor`) from now on.
  default void clusterVersion(String version) {}

  /// One request from the log was applied. `op` is etcd's name of the operation.
  default void applied(String op, boolean success, long tookNanos) {}

  /// A request has used the key store; ranges that bypass the log are reported by [#ranged].
  default void used(KvUse use) {}

  /// One request was answered, from its arrival on. `type` is `Range`, `ReadonlyTxn` or the operation's name.
  default void answered(String type, boolean success, long tookNanos) {}

  /// One range was read.
  default void ranged(boolean success, long tookNanos) {}

  /// An apply or a read exceeded the threshold for slow requests.
  default void appliedSlowly() {}

  /// A proposal was refused, or its time ran out.
  default void proposalFailed() {}

  // ---- Leases ----

  default void leaseGranted(long ttlSeconds) {}

  default void leaseRevoked() {}

  /// By this leader.
  default void leasesRenewed(int count) {}

  /// Found by this leader.
  default void leaseExpired() {}

  // ---- Consensus ----

  /// This leader has sent a heartbeat too late.
  default void heartbeatLate() {}

  /// A round of reads was not confirmed in time.
  default void readIndexSlow() {}

  /// A round of reads has failed, because the leader was lost.
  default void readIndexFailed() {}

  /// Whether a database from the leader is taking the place of this member's.
  default void installingSnapshot(boolean underway) {}

  /// This leader has made a learner a voter.
  default void learnerPromoted() {}

  /// @param reason in the words that the client hears
  default void learnerNotPromoted(String reason) {}

  // ---- Disk ----

  /// Entries were written to the WAL. `totalBytes` counts from the start.
  default void walWritten(long totalBytes, long tookNanos) {}

  /// A sync of the log.
  default void walSynced(long tookNanos) {}

  /// A snapshot file was written.
  default void snapshotSaved(long encodingNanos, long writingNanos) {}

  /// A commit of the backend.
  default void backendCommitted(long tookNanos) {}

  /// What parts of a commit have taken: merging small pages, splitting large ones, and the disk.
  default void backendCommitSteps(long rebalanceNanos, long spillNanos, long writeNanos) {}

  /// The backend's file was hashed.
  default void backendHashed(long tookNanos) {}

  /// A snapshot of the backend was sent to a client.
  default void backendSent(long tookNanos) {}

  /// The scrub has verified so many more bytes.
  default void scrubbed(long bytes) {}

  /// The scrub has verified all files, and found no damage.
  default void scrubPassEnded() {}

  default void defragmentationBegun() {}

  /// @param tookNanos also when it has failed
  default void defragmentationEnded(long tookNanos) {}

  // ---- The keys' history ----

  /// The keys up to a revision were hashed.
  default void keysHashed(long tookNanos) {}

  /// A compaction has finished its pass over the key index.
  default void indexCompacted(long tookNanos) {}

  /// A compaction has deleted one batch of revisions.
  default void compactionStepped(long tookNanos) {}

  /// A compaction has finished, at `unixSeconds`, and removed so many revisions.
  default void compacted(long revisions, long tookNanos, long unixSeconds) {}

  /// The totals of these calls, or null if none are kept.
  default @Nullable EtcdMetrics metrics() {
    return null;
  }

  default WatchMetrics watches() {
    return WatchMetrics.NONE;
  }
}

package dev.kvorum.api.doctor;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one member tells about itself.
///
/// @param history null if it is unknown
/// @param allowsCommands whether the member takes part in `etcdctl cluster`
/// @param initialMembers how many members its `--initial-cluster` names; 0 if unknown
public record MemberFacts(
    Raft raft, Space space, @Nullable History history, Syncs syncs, Backup backup, List<Certificate> certificates,
    boolean isDamaged, Events events, Shortages shortages, QuotaFacts quotas, DelayFacts delays,
    NetworkFacts network, boolean allowsCommands, int initialMembers, RecoveryFacts recovery,
    SecurityFacts security) {

  /// @param leaderId 0 for none
  /// @param settledIndex the commit index of at least [#SETTLE_SECONDS] ago, or 0
  public record Raft(long term, long leaderId, long commitIndex, long appliedIndex, long settledIndex) {
    public static final int SETTLE_SECONDS = 5;
  }

  /// @param quotaBytes 0 for no quota
  /// @param countsFreePages true for etcd, whose quota limits the whole file
  public record Space(long fileBytes, long inUseBytes, long quotaBytes, boolean countsFreePages, Growth growth) {
    long countedBytes() {
      return countsFreePages ? fileBytes : inUseBytes;
    }

    long percent() {
      return quotaBytes <= 0 ? 0 : 100 * countedBytes() / quotaBytes;
    }
  }

  /// @param secondsUntilQuota 0 if there is no forecast
  /// @param observedSeconds for how long the growth has lasted
  public record Growth(long bytesPerHour, long secondsUntilQuota, long observedSeconds) {
    public static final Growth NONE = new Growth(0, 0, 0);
  }

  /// @param compactRevision 0 before the first compaction
  /// @param uncompactedSeconds since the last compaction, or since the member's start
  public record History(
      long revision, long compactRevision, long keys, long uncompactedSeconds, boolean hasAutoCompaction,
      boolean compactsAtQuota) {
    public History(long revision, long compactRevision, long keys, long uncompactedSeconds, boolean hasAutoCompaction) {
      this(revision, compactRevision, keys, uncompactedSeconds, hasAutoCompaction, false);
    }

    long revisions() {
      return revision - Math.max(1, compactRevision);
    }

    /// At least so many revisions hold no current value.
    long obsoleteRevisions() {
      return Math.max(0, revisions() - keys);
    }
  }

  /// The syncs of the WAL in the last `seconds`. The limits are bounds of etcd's histogram.
  ///
  /// @param slow how many took longer than [#SLOW_MILLIS]
  /// @param stalled how many took longer than [#STALLED_MILLIS]
  public record Syncs(long count, long slow, long stalled, long meanNanos, long seconds) {
    public static final Syncs NONE = new Syncs(0, 0, 0, 0, 0);
    public static final int SLOW_MILLIS = 32;
    public static final int STALLED_MILLIS = 256;

    /// Fewer syncs say too little about a disk.
    public static final int COUNT_MIN = 10;
  }

  /// @param ageSeconds the lag of a continuous backup. Otherwise the time since a client has fetched a snapshot, or
  ///     since the member's start; 0 if unknown
  /// @param intervalSeconds of a continuous backup
  /// @param unrestoredHistory a history with data beside which the cluster began empty, or the empty string
  /// @param keyIds of the keys that decrypt. The first one encrypts, and 0 stands for no encryption. Empty if unknown
  /// @param lacksLeadersObjects whether the member did not find them in its store, when it last followed as a voter
  public record Backup(
      boolean isContinuous, long ageSeconds, long intervalSeconds, String unrestoredHistory, List<Long> keyIds,
      boolean lacksLeadersObjects) {
    public static final Backup UNKNOWN = new Backup(false, 0, 0);

    public Backup(boolean isContinuous, long ageSeconds, long intervalSeconds) {
      this(isContinuous, ageSeconds, intervalSeconds, "", List.of(), false);
    }
  }

  /// @param leaderChanges in the last [#LEADER_CHANGE_SECONDS], without the first leader after the member's start
  /// @param hasMismatch whether the latest comparisons with the other members have found different data
  public record Events(long leaderChanges, boolean hasMismatch) {
    public static final Events NONE = new Events(0, false);
    public static final int LEADER_CHANGE_SECONDS = 900;
  }

  /// @param memoryRefusals because the budget for requests was full, in the last [#REFUSAL_SECONDS]
  /// @param areKeysAtLimit whether the member refuses writes, because keys and leases fill their memory
  /// @param keyMemoryPercent how much of that memory they take; 0 if the member does not say
  /// @param isDiskFull whether the file system of the database or of the WAL has less than [#FREE_BYTES_MIN]
  /// @param requestsPerSecondWithoutC2 in the last [#LOAD_SECONDS]. 0 unless the member lacks the JIT compiler C2, and
  ///     has the processors and the memory for it
  public record Shortages(
      long memoryRefusals, boolean areKeysAtLimit, int keyMemoryPercent, boolean isDiskFull,
      long requestsPerSecondWithoutC2) {
    public static final Shortages NONE = new Shortages(0, false, 0, false, 0);
    public static final int REFUSAL_SECONDS = 300;
    public static final int LOAD_SECONDS = 60;
    /// Two segments of the WAL.
    public static final long FREE_BYTES_MIN = 128_000_000;
  }
}

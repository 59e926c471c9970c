package dev.kvorum.api.doctor;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// The kinds of findings, the worst first.
public enum Problem {
  SPLIT_BRAIN,
  DIFFERENT_CLUSTERS,
  NO_QUORUM,
  NO_LEADER,
  CORRUPT_ALARM,
  MEMBERS_DIFFER,
  MEMBER_DAMAGED,
  BACKUP_NOT_RESTORED,
  CLUSTER_REPLACED,
  NOSPACE_ALARM,
  MEMBER_DOWN,
  MEMBER_WAITING,
  MEMBER_ALONE,
  LINK_CUT,
  ENDPOINT_DOWN,
  DISK_FULL,
  LOW_MEMORY,
  QUOTA_NEAR,
  QUOTA_SOON,
  PREFIX_QUOTA_NEAR,
  QUOTA_FILE_INVALID,
  QUOTAS_DIFFER,
  CERTIFICATE_EXPIRY,
  RELOAD_FAILED,
  IDENTITIES_DIFFER,
  SLOW_DISK,
  FREQUENT_ELECTIONS,
  TIMEOUTS_SHORT,
  TIMEOUTS_DIFFER,
  MEMBER_BEHIND,
  CLIENT_DELAYED,
  NO_RECENT_BACKUP,
  BACKUP_PARTLY_OFF,
  BACKUP_NOT_SHARED,
  BACKUP_KEYS_DIFFER,
  RECOVERY_AT_RISK,
  NO_COMPACTION,
  BUSY_WITHOUT_C2,
  EVEN_VOTERS;

  /// The stable name for scripts, such as `slow-disk`.
  public String code() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public static List<String> codes() {
    return Arrays.stream(values()).map(Problem::code).toList();
  }
}

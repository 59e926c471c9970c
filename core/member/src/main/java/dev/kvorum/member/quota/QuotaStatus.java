package dev.kvorum.member.quota;

/// How full a quota is on this member.
///
/// @param used without the writes in flight; zero until the prefix has been measured
/// @param refusals the writes that the quota has refused on this member
/// @param isRefusing whether it has refused a write in the last minute
public record QuotaStatus(PrefixQuota quota, Usage used, long refusals, boolean isRefusing) {
  /// Whether the prefix holds more than its quota allows.
  public boolean isExceeded() {
    return quota.keysMax() != PrefixQuota.NO_LIMIT && used.keys() > quota.keysMax()
        || quota.bytesMax() != PrefixQuota.NO_LIMIT && used.bytes() > quota.bytesMax();
  }
}

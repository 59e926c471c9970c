package dev.kvorum.member.quota;

import dev.kvorum.member.reserve.Purpose;

/// The room above one limit of a quota, in keys or in bytes. Owned by the [QuotaLoop].
///
/// The reserve begins at the limit, or at the usage that the member finds above it. It counts only what this member has
/// admitted, so a lowered limit, the history of deletions and the writes of other members do not use it up. It comes
/// back only as the usage returns to that beginning, so the usage cannot rise step by step.
final class Reserve {
  private static final int PARTS_OF_THE_BASE = 10;

  /// An update takes at most this part of what is left for updates, so that large updates leave room for small ones.
  private static final int UPDATE_PARTS = 8;

  private final long sizeMin;
  private long limit;
  private long base;
  private long spent;
  private long taken;

  Reserve(long sizeMin) {
    this.sizeMin = sizeMin;
  }

  /// Call it before each decision.
  ///
  /// @param limit or [PrefixQuota#NO_LIMIT]
  /// @param taken `used`, and the most that the writes in flight can add
  void observe(long limit, long used, long taken) {
    this.limit = limit;
    this.taken = taken;
    base = Math.max(base, limit);
    spent = Math.clamp(taken - base, 0, spent);
    if (spent == 0) {
      base = Math.max(limit, used);
    }
  }

  /// What does not grow needs no reserve, even in a prefix that is above its limit.
  boolean isNeededFor(long growth) {
    return limit != PrefixQuota.NO_LIMIT && growth > 0 && taken + growth > limit;
  }

  boolean admits(long growth, Purpose purpose) {
    long left = purpose.partOf(Math.max(sizeMin, base / PARTS_OF_THE_BASE)) - spent;
    return !isNeededFor(growth) || growth <= (purpose == Purpose.UPDATE ? left / UPDATE_PARTS : left);
  }

  void spend(long growth) {
    if (isNeededFor(growth)) {
      spent += growth;
    }
  }
}

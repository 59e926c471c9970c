package dev.kvorum.member.config;

import java.util.concurrent.TimeUnit;

/// How a member finds damage, and what it may do without an operator.
///
/// @param autoJoin whether a member without data enters its cluster by itself, and a leader admits such members
/// @param mayFound whether a member that joins automatically may take part in founding a cluster
/// @param selfHeal whether to replace damaged data, to defragment, to clear alarms and to replace a slow leader
/// @param setAsideMax the number of directories set aside at which the member stops replacing its data
/// @param backoffNanos the least time between the first two replacements; it doubles with each further one
/// @param defragmentPercent the share of the database file that must be free for an automatic defragmentation
/// @param defragmentBytesMin the free bytes that it needs, too
/// @param scrubBytesPerSecond 0 for no scrub
/// @param compareNanos the time between two comparisons with the other members; 0 for none
/// @param allowsCommands whether the member takes part in `etcdctl cluster`
public record HealingOptions(
    boolean autoJoin,
    boolean mayFound,
    boolean selfHeal,
    int setAsideMax,
    long backoffNanos,
    int defragmentPercent,
    long defragmentBytesMin,
    boolean checksums,
    long scrubBytesPerSecond,
    long compareNanos,
    boolean allowsCommands) {

  public static final HealingOptions DEFAULT =
      new HealingOptions(
          false, true, false, 5, TimeUnit.SECONDS.toNanos(30), 50, 64L << 20, true, 4L << 20,
          TimeUnit.MINUTES.toNanos(1), false);

  public HealingOptions withSelfHeal() {
    return new HealingOptions(
        true, mayFound, true, setAsideMax, backoffNanos, defragmentPercent, defragmentBytesMin, checksums,
        scrubBytesPerSecond, compareNanos, allowsCommands);
  }

  public HealingOptions withCommands() {
    return new HealingOptions(
        autoJoin, mayFound, selfHeal, setAsideMax, backoffNanos, defragmentPercent, defragmentBytesMin, checksums,
        scrubBytesPerSecond, compareNanos, true);
  }

  public HealingOptions withSetAside(int max, long backoff) {
    return new HealingOptions(
        autoJoin, mayFound, selfHeal, max, backoff, defragmentPercent, defragmentBytesMin, checksums,
        scrubBytesPerSecond, compareNanos, allowsCommands);
  }

  public HealingOptions withDefragmentation(int percent, long bytesMin) {
    return new HealingOptions(
        autoJoin, mayFound, selfHeal, setAsideMax, backoffNanos, percent, bytesMin, checksums, scrubBytesPerSecond,
        compareNanos, allowsCommands);
  }

  public HealingOptions withDetection(boolean hasChecksums, long scrubRate, long compareEveryNanos) {
    return new HealingOptions(
        autoJoin, mayFound, selfHeal, setAsideMax, backoffNanos, defragmentPercent, defragmentBytesMin, hasChecksums,
        scrubRate, compareEveryNanos, allowsCommands);
  }
}

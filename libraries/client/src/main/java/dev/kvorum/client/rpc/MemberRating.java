package dev.kvorum.client.rpc;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Decides how much calls prefer the member behind one connection, and when the member is probed. Guarded by the
/// cluster's lock. All times are values of [System#nanoTime].
///
/// There are two probes. A *health check* gives the round trip, and what the member says of itself. etcd says `SERVING`
/// even if its disk hangs, so a member in doubt must also answer a *linearizable read*.
final class MemberRating {
  /// The time between two rounds of probes, and the time that a member has for an answer.
  static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long CHECK_INTERVAL_NANOS = 3 * ROUND_NANOS;

  /// Nothing else shows that the member of a watch has stopped applying entries.
  private static final long WATCH_READ_INTERVAL_NANOS = 5 * ROUND_NANOS;

  /// A watch stays with an unhealthy member for as long as an election may take, and with a far member for longer.
  private static final long UNHEALTHY_WATCH_NANOS = 3 * ROUND_NANOS;

  private static final long FAR_WATCH_NANOS = 30 * ROUND_NANOS;

  /// The distance is the shortest of the last round trips, because load only makes them longer.
  private static final int SAMPLES = 20;

  /// The first checks follow each other at once, and the next ones in each round, because a starting JVM is slow.
  private static final int FIRST_SAMPLES = 5;

  private static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /// The best comes first. Calls go in turn to the members of the best rank.
  enum Rank {
    NEAR,
    FAR,
    UNKNOWN,
    UNHEALTHY;

    boolean isHealthy() {
      return this == NEAR || this == FAR;
    }
  }

  private final long[] roundTrips = new long[SAMPLES];
  private long samples;
  private boolean isNear;
  private boolean failsCheck;
  private long checkedNanos;

  /// A call or a read has failed, and no read has succeeded since.
  private boolean isSuspect;

  private boolean needsRead;
  private long readNanos;
  private boolean hasHadSilentWatch;
  private boolean hasBetterMember;
  private long betterSinceNanos;
  private boolean wasHealthy;

  MemberRating(long now) {
    this.readNanos = now;
  }

  Rank rank() {
    if (failsCheck || isSuspect) {
      return Rank.UNHEALTHY;
    }
    return samples == 0 ? Rank.UNKNOWN : isNear ? Rank.NEAR : Rank.FAR;
  }

  /// Ranks the healthy members by distance. A member stops being near at a greater distance than the one at which it
  /// becomes near, so that no member changes its rank back and forth.
  static void compare(List<MemberRating> all) {
    List<MemberRating> healthy = all.stream().filter(member -> member.rank().isHealthy()).toList();
    long nearest = healthy.stream().mapToLong(MemberRating::distanceNanos).min().orElse(0);
    for (MemberRating member : healthy) {
      long limit = member.isNear ? 2 * (nearest + MARGIN_NANOS) : nearest + nearest / 2 + MARGIN_NANOS;
      member.isNear = member.distanceNanos() <= limit;
    }
  }

  private long distanceNanos() {
    return Arrays.stream(roundTrips, 0, (int) Math.min(samples, SAMPLES)).min().orElseThrow();
  }

  void checkPassed(long sentNanos, long now) {
    roundTrips[(int) (samples++ % SAMPLES)] = now - sentNanos;
    failsCheck = false;
    checkedNanos = now;
  }

  void checkFailed() {
    failsCheck = true;
  }

  boolean needsFirstSamples() {
    return !failsCheck && samples < FIRST_SAMPLES;
  }

  boolean isCheckDue(long now) {
    return failsCheck || samples < SAMPLES || now - checkedNanos >= CHECK_INTERVAL_NANOS;
  }

  /// A call waits long. That may be the call's own fault, so the rank stays until a read fails.
  void callWasSlow() {
    needsRead = true;
  }

  /// A call was refused as unavailable, or has timed out. The member is avoided for at least a round, so that the
  /// retries go elsewhere.
  void callFailed(long now) {
    if (!isSuspect) {
      isSuspect = true;
      readNanos = now;
    }
  }

  void watchWasSilent() {
    hasHadSilentWatch = true;
  }

  boolean isReadDue(long now, boolean hasWatch) {
    long waited = now - readNanos;
    return isSuspect ? waited >= ROUND_NANOS : needsRead || hasWatch && waited >= WATCH_READ_INTERVAL_NANOS;
  }

  void readEnded(boolean passed, long now) {
    isSuspect = !passed;
    needsRead = false;
    if (passed) {
      readNanos = now;
    }
  }

  /// Whether a watch on this member should resume on another. Call it once in each round.
  boolean shouldWatchMove(long now, List<MemberRating> all) {
    boolean isHealthy = rank().isHealthy();
    List<MemberRating> near = all.stream().filter(member -> member.rank() == Rank.NEAR).toList();
    boolean isBetter =
        !near.isEmpty()
            && (rank() == Rank.UNHEALTHY
                || rank() == Rank.FAR && near.stream().noneMatch(member -> member.hasHadSilentWatch));
    if (!hasBetterMember || isHealthy != wasHealthy) {
      betterSinceNanos = now;
    }
    hasBetterMember = isBetter;
    wasHealthy = isHealthy;
    return isBetter && now - betterSinceNanos >= (isHealthy ? FAR_WATCH_NANOS : UNHEALTHY_WATCH_NANOS);
  }
}

package dev.kvorum.inspect.times;

import dev.kvorum.env.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The time of day that most members agree on. It runs with the monotonic clock, so a step of this machine's clock has
/// no effect until [#adjust] has compared it with the others.
///
/// Clocks are compared by their *offset*: their reading minus the monotonic clock of this member. Any thread may read
/// the clock, and one adjusts it.
final class ClusterClock {
  /// Two clocks agree if they differ by at most this.
  static final long TOLERANCE_MILLIS = 1_000;

  private final Clock clock;
  private volatile long offsetMillis;
  /// The offset of this machine's clock at the last adjustment.
  private long machineOffsetMillis;
  /// Whether a peer's clock has agreed with this one since the start.
  private boolean isConfirmed;
  private long doubtMillis;

  ClusterClock(Clock clock) {
    this.clock = clock;
    this.machineOffsetMillis = offsetOf(clock.wallMillis());
    this.offsetMillis = machineOffsetMillis;
  }

  long nowMillis() {
    return offsetMillis + TimeUnit.NANOSECONDS.toMillis(clock.nanos());
  }

  /// @param readingMillis what a clock shows now
  long offsetOf(long readingMillis) {
    return readingMillis - TimeUnit.NANOSECONDS.toMillis(clock.nanos());
  }

  boolean agreesWith(long otherOffsetMillis) {
    return agree(offsetMillis, otherOffsetMillis);
  }

  boolean hasMachineClockStepped() {
    return Math.abs(offsetOf(clock.wallMillis()) - machineOffsetMillis) > TOLERANCE_MILLIS / 2;
  }

  /// Follows the machine's clock that most others agree with. In a tie, it avoids a step, and then prefers its own.
  ///
  /// @return the step that this clock has made
  long adjust(List<Long> peerOffsetsMillis) {
    long own = offsetOf(clock.wallMillis());
    List<Long> all = new ArrayList<>(peerOffsetsMillis);
    all.add(own);
    Comparator<Long> trust =
        Comparator.<Long>comparingLong(one -> all.stream().filter(other -> agree(one, other)).count())
            .thenComparing(this::agreesWith)
            .thenComparing(one -> one == own);
    long best = all.stream().max(trust).orElseThrow();
    long before = offsetMillis;
    machineOffsetMillis = own;
    offsetMillis = agree(best, own) ? own : best; // a peer's reading includes the delay of the network
    isConfirmed |= peerOffsetsMillis.stream().anyMatch(this::agreesWith);
    doubtMillis = isConfirmed || peerOffsetsMillis.isEmpty() ? 0 : peerOffsetsMillis.getFirst() - offsetMillis;
    return offsetMillis - before;
  }

  /// How far a peer's clock is ahead, if nothing tells which of the two is right. Otherwise 0.
  long doubtMillis() {
    return doubtMillis;
  }

  private static boolean agree(long oneMillis, long otherMillis) {
    return Math.abs(oneMillis - otherMillis) <= TOLERANCE_MILLIS;
  }
}

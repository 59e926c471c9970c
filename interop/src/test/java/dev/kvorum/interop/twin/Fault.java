package dev.kvorum.interop.twin;

import dev.kvorum.interop.twin.Scenario.Severity;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/// The faults, with their amounts in milliseconds for each [Severity]. [FaultyCluster] carries them out.
///
/// The amounts lie between Kvorum's default thresholds: a heartbeat (0.1 s), an election timeout (1 s), a member that
/// cannot serve (4 and 5 s), a request's timeout (7 s), and a silent snapshot (30 s).
enum Fault {
  /// The amount is the time of one sync, for [#SLOW_PERIOD].
  SLOW_WAL(50, 600, 1_200),
  SLOW_DATABASE(50, 600, 1_200),
  /// The amount is the round trip to the other members, for [#SLOW_PERIOD].
  DISTANCE(40, 250, 700),
  HUNG_WAL(600, 2_500, 10_000),
  HUNG_DATABASE(600, 2_500, 10_000),
  PAUSE(600, 2_500, 10_000),
  /// The amount is the time from the exit to the next start.
  STOP(0, 2_500, 10_000),
  KILL(0, 2_500, 10_000),
  /// From all other members. Clients still reach the member.
  CUT(600, 2_500, 10_000),
  /// A cut while the leader sends a snapshot to member 2.
  SNAPSHOT(600, 10_000, 33_000),
  /// Only in a scenario with [Pressure].
  NONE(0, 0, 0);

  /// The order decides which scenarios a seed has.
  static final List<Fault> REAL = Arrays.stream(values()).filter(fault -> fault != NONE).toList();

  static final Duration SLOW_PERIOD = Duration.ofSeconds(12);

  private final int[] millis;

  Fault(int... millis) {
    this.millis = millis;
  }

  Duration amount(Severity severity) {
    return Duration.ofMillis(millis[severity.ordinal()]);
  }

  boolean hitsDisk() {
    return this == SLOW_WAL || this == SLOW_DATABASE || this == HUNG_WAL || this == HUNG_DATABASE;
  }

  boolean restarts() {
    return this == STOP || this == KILL;
  }

  boolean hitsLinks() {
    return this == DISTANCE || this == CUT || this == SNAPSHOT;
  }
}

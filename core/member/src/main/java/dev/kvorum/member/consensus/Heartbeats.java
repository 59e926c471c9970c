package dev.kvorum.member.consensus;

import dev.kvorum.env.Clock;
import dev.kvorum.state.membership.MemberIds;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects that this leader sends heartbeats late, which can cause an election, and notes their answers. Owned by
/// the raft loop.
final class Heartbeats {
  private static final Logger LOG = LoggerFactory.getLogger(Heartbeats.class);

  private final Clock clock;
  private final long intervalNanos;
  private final Runnable late;
  private final Map<Long, Long> sentNanos = new HashMap<>();
  private final Map<Long, Long> answeredNanos = new HashMap<>();

  /// @param late called for each heartbeat that is more than two intervals after the previous one
  Heartbeats(Clock clock, long intervalNanos, Runnable late) {
    this.clock = clock;
    this.intervalNanos = intervalNanos;
    this.late = late;
  }

  void sent(long to) {
    long now = clock.nanos();
    Long before = sentNanos.put(to, now);
    long exceeded = before == null ? 0 : now - before - 2 * intervalNanos;
    if (exceeded > 0) {
      late.run();
      LOG.atWarn()
          .addKeyValue("to", MemberIds.toHex(to))
          .addKeyValue("heartbeat-interval", Duration.ofNanos(intervalNanos))
          .addKeyValue("expected-duration", Duration.ofNanos(2 * intervalNanos))
          .addKeyValue("exceeded-duration", Duration.ofNanos(exceeded))
          .log(
              "leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk");
    }
  }

  void answered(long from) {
    answeredNanos.put(from, clock.nanos());
  }

  Map<Long, Long> answeredNanos() {
    return Collections.unmodifiableMap(answeredNanos);
  }

  /// Resets the times after a change of leader.
  void leaderChanged() {
    sentNanos.clear();
    answeredNanos.clear();
  }
}

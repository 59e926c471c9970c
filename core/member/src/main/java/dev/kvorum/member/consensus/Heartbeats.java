package dev.kvorum.member.consensus;

import dev.kvorum.env.Clock;
import dev.kvorum.state.membership.MemberIds;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notices when this leader is too busy to be heard in time, which costs it its followers. Owned by the raft loop.
final class Heartbeats {
  private static final Logger LOG = LoggerFactory.getLogger(Heartbeats.class);

  private final Clock clock;
  private final long intervalNanos;
  private final Runnable late;
  private final Map<Long, Long> sentNanos = new HashMap<>();

  /// @param late hears of each heartbeat that came later than two intervals after the one before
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

  /// Another leads, or this member leads anew: what was sent before does not count.
  void leaderChanged() {
    sentNanos.clear();
  }
}

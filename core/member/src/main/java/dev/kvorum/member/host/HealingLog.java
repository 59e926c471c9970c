package dev.kvorum.member.host;

import dev.kvorum.env.Clock;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports each healing step in one log line, and to the [Lifecycle] for metrics and the audit log. Thread-safe.
public final class HealingLog {
  private static final Logger LOG = LoggerFactory.getLogger(HealingLog.class);
  /// See [#reportState].
  public static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Clock clock;
  private final Lifecycle lifecycle;
  private final Map<HealingEvent, Long> reportedAtNanos = new ConcurrentHashMap<>();
  private final Map<HealingStep, Long> lastAtNanos = new ConcurrentHashMap<>();

  public HealingLog(Clock clock, Lifecycle lifecycle) {
    this.clock = clock;
    this.lifecycle = lifecycle;
  }

  /// @param next what the member does next, or what an operator must do
  public void report(HealingStep step, String why, String next) {
    lastAtNanos.put(step, clock.nanos());
    LOG.atLevel(step.level())
        .addKeyValue("healing-step", step.label())
        .addKeyValue("why", why)
        .addKeyValue("next", next)
        .log(step.message());
    lifecycle.healing(new HealingEvent(step, why, next));
  }

  /// For a condition that lasts: the same texts are reported once a minute at most.
  public void reportState(HealingStep step, String why, String next) {
    long now = clock.nanos();
    reportedAtNanos.values().removeIf(at -> now - at >= REPEAT_NANOS);
    if (reportedAtNanos.putIfAbsent(new HealingEvent(step, why, next), now) == null) {
      report(step, why, next);
    }
  }

  /// Since the last report of that step. `Long.MAX_VALUE` if there was none.
  public long nanosSince(HealingStep step) {
    Long atNanos = lastAtNanos.get(step);
    return atNanos == null ? Long.MAX_VALUE : clock.nanos() - atNanos;
  }
}

package dev.kvorum.node;

import dev.kvorum.env.Clock;
import dev.kvorum.env.World;
import dev.kvorum.healing.join.SetAside;
import dev.kvorum.healing.join.StartState;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingEvent;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.metrics.Counter;
import dev.kvorum.member.metrics.Gauge;
import dev.kvorum.member.metrics.MetricFamily;
import dev.kvorum.member.metrics.MetricsRegistry;
import dev.kvorum.node.audit.AuditLog;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Turns healing steps into metrics and lines of the audit log, and the state of the start into a metric.
/// Thread-safe.
final class HealingReports implements Consumer<HealingEvent> {
  private final Clock clock;
  private final @Nullable AuditLog audit;
  private final MetricFamily<Counter> steps;
  private final MetricFamily<Gauge> lastStep;
  private final Gauge damaged;
  private final MetricFamily<Gauge> states;

  HealingReports(World world, MemberConfig config, MetricsRegistry registry, @Nullable AuditLog audit) {
    this.clock = world.clock();
    this.audit = audit;
    this.steps =
        registry.counters(
            "kvorum_healing_steps_total",
            "Steps of self-healing. The count restarts when the member heals, so alert on the timestamp.", "step");
    this.lastStep =
        registry.gauges(
            "kvorum_healing_last_step_timestamp_seconds", "When the member last reported a step; 0 for never.", "step");
    this.damaged = registry.gauge("kvorum_member_damaged", "Whether the member knows that its data is damaged.");
    this.states =
        registry.gauges("kvorum_start_state", "1 for the state of the member's start, and 0 for the others.", "state");
    entered(StartState.RUNNING); // a member that starts as etcd does serves no metrics before that state
    for (HealingStep step : HealingStep.values()) {
      steps.labels(step.label());
      lastStep.labels(step.label());
    }
    SetAside setAside = new SetAside(world, config);
    registry
        .gauge("kvorum_set_aside_directories", "Data directories that the member has set aside.")
        .readFrom(() -> count(setAside));
  }

  private static double count(SetAside setAside) {
    try {
      return setAside.count();
    } catch (IOException unreadable) {
      return Double.NaN;
    }
  }

  void entered(StartState current) {
    for (StartState state : StartState.values()) {
      states.labels(state.label()).set(state == current);
    }
  }

  @Override
  public void accept(HealingEvent event) {
    HealingStep step = event.step();
    steps.labels(step.label()).increment();
    lastStep.labels(step.label()).set(TimeUnit.MILLISECONDS.toSeconds(clock.wallMillis()));
    if (step == HealingStep.DAMAGE_FOUND || step == HealingStep.SET_ASIDE) {
      damaged.set(step == HealingStep.DAMAGE_FOUND);
    }
    if (audit != null) {
      audit.healing(event);
    }
  }
}

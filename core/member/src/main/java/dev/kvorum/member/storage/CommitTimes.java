package dev.kvorum.member.storage;

import dev.kvorum.bolt.CommitSteps;
import dev.kvorum.env.Clock;
import dev.kvorum.member.metrics.Meters;

/// Measures the steps of one commit. On the backend loop.
final class CommitTimes implements CommitSteps {
  private final Clock clock;
  private final Meters meters;
  private long lastNanos;
  private long rebalanceNanos;
  private long spillNanos;

  CommitTimes(Clock clock, Meters meters) {
    this.clock = clock;
    this.meters = meters;
  }

  private long sinceLast() {
    long now = clock.nanos();
    long took = now - lastNanos;
    lastNanos = now;
    return took;
  }

  @Override
  public void begun() {
    lastNanos = clock.nanos();
  }

  @Override
  public void rebalanced() {
    rebalanceNanos = sinceLast();
  }

  @Override
  public void spilled() {
    spillNanos = sinceLast();
  }

  @Override
  public void written() {
    meters.backendCommitSteps(rebalanceNanos, spillNanos, sinceLast());
  }
}

package dev.kvorum.member.storage;

import dev.kvorum.bolt.CommitSteps;
import dev.kvorum.env.Clock;
import dev.kvorum.member.metrics.Meters;

/// Measures the steps of each commit. On the backend loop.
final class CommitTimes implements CommitSteps {
  private final Clock clock;
  private final Meters meters;
  private long lastNanos;
  private long rebalanceNanos;
  private long spillNanos;
  private long syncedNanos;

  /// What the last meta page took: the time of a sync that has almost nothing to write.
  private long metaNanos;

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

  /// A part is what a fast disk writes in the time that each sync takes anyway, at a byte per nanosecond. With smaller
  /// parts, a disk with slow syncs would mostly be idle.
  @Override
  public long partBytes() {
    return Math.max(PART_BYTES_MIN, metaNanos);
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
  public void synced() {
    syncedNanos = clock.nanos();
  }

  @Override
  public void written() {
    meters.backendCommitSteps(rebalanceNanos, spillNanos, sinceLast());
    metaNanos = lastNanos - syncedNanos;
  }
}

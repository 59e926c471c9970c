package dev.kvorum.member.storage;

import java.util.ArrayDeque;

/// Finds the revision of some time ago in samples that a timer takes. It reads no clock. A timer is never early, so the
/// revision can only be older than asked.
public final class RevisionSamples {
  private final ArrayDeque<Long> samples = new ArrayDeque<>();
  private final long samplesMax;

  /// @param intervalNanos the least time between two calls of [#add]
  public RevisionSamples(long ageNanos, long intervalNanos) {
    // one more sample than intervals, so that the samples span the whole age
    this.samplesMax = Math.ceilDiv(ageNanos, intervalNanos) + 1;
  }

  public void add(long revision) {
    samples.addLast(revision);
    if (samples.size() > samplesMax) {
      samples.removeFirst();
    }
  }

  /// 0 until the samples span the age.
  public long oldRevision() {
    return samples.size() < samplesMax ? 0 : samples.getFirst();
  }
}

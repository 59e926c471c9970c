package dev.kvorum.member.write;

import dev.kvorum.member.apply.CommitTime;
import java.util.concurrent.TimeUnit;

/// How much of this member's proposals may be in Raft at a time, in units of [ProposalCost]. Owned by the raft loop.
///
/// What is in Raft can no longer be reordered, so the window is only as large as distance and disks require. It is
/// adjusted once per round trip, like a delay-based congestion window. The aim is that a proposal is applied within
/// twice the *base time*, which is the shortest time to commit one, or the WAL's average time if that is longer; but
/// it is at least 5 ms. The proposals of all members add to the measured time, so the members need not tell each other
/// about their clients.
///
/// The base time can fall at any moment. It rises, as it must when a disk becomes slower, only while all members seem
/// to be at the smallest window. Otherwise each member would take the queues of the others for the base time.
///
/// A member may always have half of an equal share of the log, so that members with a longer base time, or without a
/// window, do not displace it.
///
/// If a round trip takes a large part of the request timeout, there is no time to grow step by step. So the window
/// opens fully when proposals have waited long, although the log hardly moves.
final class ProposalWindow {
  static final long SIZE_MAX = 16 << 20;

  private static final int GAIN = 2;

  /// A shorter aim would gain a quiet client little, and the small batches would cost throughput.
  private static final long AIM_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(5);

  /// The aim is at least this part of what a proposal has waited for the window beyond [#LONG_WAIT_NANOS]. On busy
  /// processors, most commits take many times the base time, and the smallest window would let writes time out.
  private static final int LONG_WAIT_PARTS = 8;

  private static final long LONG_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// The base time is the minimum of this period and the one before.
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /// A log that applies less than the smallest window in this time hardly moves.
  private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final int WAL_AVERAGE_ROUNDS = 8;

  private final long sizeMin;
  private long size;
  private boolean wasFull;
  private long roundStartNanos;
  private long periodStartNanos;

  /// 0 until the log has been short once.
  private long baseNanos;
  private long previousBaseNanos;

  /// The syncs of a busy disk vary too much for their minimum to say how large a batch must be.
  private long walAverageNanos;
  private long walNanos;

  /// When the log last moved or was not awaited, and the applied cost at that time.
  private long movedNanos;
  private long movedCost;

  /// One applied proposal.
  ///
  /// @param passedCost of all entries that this member applied while the proposal was in Raft
  record Sample(
      long cost, long begunNanos, long proposedNanos, CommitTime committed, long appliedNanos, long passedCost) {}

  ProposalWindow(long sizeMin, long nowNanos) {
    this.sizeMin = sizeMin;
    this.size = sizeMin;
    this.roundStartNanos = nowNanos;
    this.movedNanos = nowNanos;
  }

  long size() {
    return size;
  }

  /// A proposal has to wait for the window. Only then does it grow.
  void full() {
    wasFull = true;
  }

  /// @param appliedCost of all entries that this member has applied
  /// @param awaitsLog whether proposals in Raft wait for a disk or the network, and not for the apply loop
  /// @param hasLongWait whether a proposal has waited for the window for an election timeout
  void tick(long nowNanos, long appliedCost, boolean awaitsLog, boolean hasLongWait) {
    if (!awaitsLog || appliedCost - movedCost >= sizeMin) {
      movedNanos = nowNanos;
      movedCost = appliedCost;
    } else if (hasLongWait && nowNanos - movedNanos >= IDLE_NANOS) {
      size = SIZE_MAX;
    }
  }

  /// @param voters 0 until a new member has applied its first configuration
  void measure(Sample sample, int voters) {
    int members = Math.max(1, voters);
    measureBase(sample, members);
    if (sample.proposedNanos() - roundStartNanos < 0) {
      return;
    }
    measureWal(sample, members);
    long overdueNanos = sample.proposedNanos() - sample.begunNanos() - LONG_WAIT_NANOS;
    long aimNanosMin = Math.max(AIM_NANOS_MIN, overdueNanos / LONG_WAIT_PARTS);
    double aimNanos = Math.max(aimNanosMin, GAIN * Math.max(walNanos, Math.min(baseNanos, previousBaseNanos)));
    double factor = aimNanos / Math.max(1, sample.appliedNanos() - sample.proposedNanos());
    long wanted = Math.max((long) (size * factor), sample.passedCost() / members / 2);
    size = Math.clamp(Math.clamp(wanted, size / GAIN, wasFull ? size * GAIN : size), sizeMin, SIZE_MAX);
    roundStartNanos = sample.appliedNanos();
    wasFull = false;
  }

  /// Large batches take long because of their size, so they cannot raise [#walNanos].
  private void measureWal(Sample sample, int members) {
    walAverageNanos += (sample.committed().walNanos() - walAverageNanos) / WAL_AVERAGE_ROUNDS;
    walNanos = sample.passedCost() <= 2 * sizeMin * members ? walAverageNanos : Math.min(walNanos, walAverageNanos);
  }

  private void measureBase(Sample sample, int members) {
    long nanos = sample.committed().atNanos() - sample.proposedNanos();
    long shortLogCost = members * (sizeMin + sample.cost()) * 3 / 2;
    boolean isLogShort = size <= Math.max(sizeMin, sample.cost()) && sample.passedCost() <= shortLogCost;
    if (isLogShort && (baseNanos == 0 || sample.appliedNanos() - periodStartNanos >= PERIOD_NANOS)) {
      periodStartNanos = sample.appliedNanos();
      previousBaseNanos = baseNanos == 0 ? nanos : baseNanos;
      baseNanos = nanos;
    }
    baseNanos = Math.min(baseNanos, nanos);
  }
}

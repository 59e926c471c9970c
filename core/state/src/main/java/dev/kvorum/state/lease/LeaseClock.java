package dev.kvorum.state.lease;

/// The time by which leases end: it stands still while nobody can renew one.
///
/// A leader tells it each time it has shown that it can take a renewal ([#renewable]), at least twice a second. Where
/// that fails to come for longer than it takes in a healthy cluster, there was a stall: the process was paused, the
/// leader's disk hung, or too few members answered. Clients could do nothing for their leases then, so none of that
/// time counts.
///
/// What is read right after [#renewable] never goes back. In between the clock may have run ahead, into what turns out
/// to be a stall: so only then is a lease to be ended, renewed or refused.
///
/// Times are arguments, from `Clock.nanos`. Owned by whoever owns the [LeaseExpiry].
public final class LeaseClock {
  private final long gapNanosMax;
  private long shownNanos;
  private long stalledNanos;

  /// @param gapNanosMax between two signs that renewals can be taken, if they could be all the while
  public LeaseClock(long gapNanosMax) {
    this.gapNanosMax = gapNanosMax;
  }

  /// There was no lease that could have been renewed before `nowNanos`.
  public void start(long nowNanos) {
    shownNanos = nowNanos;
  }

  /// A renewal could be taken now. @return how long none could before, 0 where that was no stall
  public long renewable(long nowNanos) {
    long gap = nowNanos - shownNanos;
    shownNanos = nowNanos;
    if (gap <= gapNanosMax) {
      return 0;
    }
    stalledNanos += gap;
    return gap;
  }

  /// `nowNanos` without the stalls before it.
  public long at(long nowNanos) {
    return nowNanos - stalledNanos;
  }
}

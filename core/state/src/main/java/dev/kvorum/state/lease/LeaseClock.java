package dev.kvorum.state.lease;

/// The clock for lease expiry. It stops while leases cannot be renewed.
///
/// The leader calls [#renewable] at least twice a second, each time it has proved that it can accept renewals. A longer
/// gap than a healthy cluster needs is a stall: a paused process, a hung disk or a lost quorum. Clients could not renew
/// during the stall, so that time does not count.
///
/// Readings taken right after [#renewable] never decrease. Other readings may include a stall that is detected later.
/// So expire, renew or refuse a lease only right after that call. A reading for an earlier time lacks the stalls since
/// then, too, which only spares leases.
///
/// Times are arguments, from `Clock.nanos`. It has the same owner as [LeaseExpiry].
public final class LeaseClock {
  private final long gapNanosMax;
  private long shownNanos;
  private long stalledNanos;

  /// @param gapNanosMax the longest gap between two calls of [#renewable] that is not a stall
  public LeaseClock(long gapNanosMax) {
    this.gapNanosMax = gapNanosMax;
  }

  /// There was no lease that could have been renewed before `nowNanos`.
  public void start(long nowNanos) {
    shownNanos = nowNanos;
  }

  /// Records that a renewal could be accepted now.
  ///
  /// @return the length of the stall that has just ended, or 0
  public long renewable(long nowNanos) {
    long gap = nowNanos - shownNanos;
    shownNanos = nowNanos;
    if (gap <= gapNanosMax) {
      return 0;
    }
    stalledNanos += gap;
    return gap;
  }

  /// Like [#renewable], but the gap is a stall however short it is.
  public void skipTo(long nowNanos) {
    stalledNanos += nowNanos - shownNanos;
    shownNanos = nowNanos;
  }

  /// `nowNanos` without the stalls before it.
  public long at(long nowNanos) {
    return nowNanos - stalledNanos;
  }
}

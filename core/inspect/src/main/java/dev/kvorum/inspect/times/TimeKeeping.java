package dev.kvorum.inspect.times;

/// Turns what a member observes into bounds for the time of each revision. It reads no clock and does no I/O.
///
/// The time at which the member applies a revision is an upper bound. It says little alone, because the member may have
/// been stopped, cut off or slow. The lower bound comes from a *confirmation*: if a linearizable read that began at
/// time T has seen revision R, all later revisions were committed after T.
///
/// ```
/// 10.0  confirmed at revision 7
/// 10.4  revision 8 is applied      8: 10.0 to 10.4, shown as 10.4
/// 11.0  the member is cut off
/// 50.0  revision 9 is applied      9: 10.0 to 50.0, shown as a range
/// ```
///
/// One thread makes the changes. Any thread may call [#timesUpTo].
final class TimeKeeping {
  /// A change is recorded at once unless another span has ended within this time.
  private static final long SPAN_MILLIS = 1_000;

  /// @param earliestMillis the lower bound for the revisions after `spans`
  private record Recorded(SpanList spans, long earliestMillis) {}

  private volatile Recorded recorded;
  /// The upper bound for all revisions that the member has.
  private volatile long latestMillis;
  /// The true time may be this much later than the clock shows, or earlier if it is negative.
  private volatile long doubtMillis;
  private long revision;
  private long spanEndMillis;
  private boolean isConfirmed;
  /// The later revisions were dated since the start, or since the last step of the clock.
  private long lastRevisionOfOldClock;

  TimeKeeping(SpanList saved, long nowMillis) {
    this.recorded = new Recorded(saved, lowerBoundAfter(saved, nowMillis));
    this.latestMillis = nowMillis;
    this.lastRevisionOfOldClock = saved.lastRevision();
  }

  /// Saved times in the future show that the clock was set back while the member was stopped.
  private static long lowerBoundAfter(SpanList saved, long nowMillis) {
    long earliest = saved.size() == 0 ? 0 : saved.get(saved.size() - 1).earliestMillis();
    return earliest <= nowMillis ? earliest : 0;
  }

  /// The newest revision that the member has reached.
  long revision() {
    return revision;
  }

  SpanList spans() {
    return recorded.spans();
  }

  /// @param newestRevision one that the member had reached before this call
  RevisionTimes timesUpTo(long newestRevision) {
    Recorded now = recorded;
    return new RevisionTimes(now.spans(), openSpan(now, newestRevision));
  }

  private Span openSpan(Recorded now, long lastRevision) {
    return new Span(lastRevision, now.earliestMillis(), Math.max(latestMillis, now.earliestMillis()))
        .widenedBy(doubtMillis);
  }

  void reached(long newRevision, long nowMillis) {
    revision = newRevision;
    latestMillis = nowMillis;
    if (isConfirmed && nowMillis - spanEndMillis >= SPAN_MILLIS) {
      endSpan(nowMillis);
    }
  }

  /// A linearizable read that began at `askedMillis` has seen `currentRevision`.
  void confirmed(long currentRevision, long askedMillis, long nowMillis) {
    if (currentRevision < spans().lastRevision()) { // the cluster has lost these revisions, and will use them again
      recorded = new Recorded(spans().upTo(currentRevision), 0);
      lastRevisionOfOldClock = spans().lastRevision();
    }
    revision = currentRevision;
    isConfirmed = true;
    endSpan(nowMillis);
    recorded = new Recorded(spans(), askedMillis);
  }

  private void endSpan(long nowMillis) {
    if (revision > spans().lastRevision()) {
      recorded = new Recorded(spans().bounded().plus(openSpan(recorded, revision)), recorded.earliestMillis());
      spanEndMillis = nowMillis;
    }
  }

  /// The clock was either wrong before this step, or it has stood still, as in a suspended machine. The times since the
  /// previous step are widened to allow for both.
  void clockStepped(long stepMillis) {
    Span open = openSpan(recorded, revision).widenedBy(stepMillis);
    latestMillis = open.latestMillis();
    recorded = new Recorded(spans().widenedAfter(lastRevisionOfOldClock, stepMillis), open.earliestMillis());
    lastRevisionOfOldClock = spans().lastRevision();
    spanEndMillis += stepMillis;
  }

  /// Widens the coming times, so that they hold by either of two clocks. A new doubt also widens those since the start.
  ///
  /// @param millis how far the other clock is ahead; 0 ends the doubt
  void doubt(long millis) {
    if (millis != 0 && doubtMillis == 0) {
      clockStepped(millis);
    }
    doubtMillis = millis;
  }

  void narrowBy(SpanList ofPeer) {
    recorded = new Recorded(spans().narrowedBy(ofPeer), recorded.earliestMillis());
  }
}

package dev.kvorum.inspect.times;

/// Consecutive revisions that were all written between two times. They begin after the previous span.
///
/// @param earliestMillis 0 if no lower bound is known, as for the revisions that a member finds at its first start
record Span(long lastRevision, long earliestMillis, long latestMillis) {
  /// A span up to this width is shown as one time.
  static final long PRECISION_MILLIS = 2_000;

  boolean isDated() {
    return earliestMillis != 0;
  }

  boolean isPrecise() {
    return isDated() && widthMillis() <= PRECISION_MILLIS;
  }

  long widthMillis() {
    return latestMillis - earliestMillis;
  }

  /// The lower bound that users see.
  long shownEarliestMillis() {
    return isPrecise() ? latestMillis : earliestMillis;
  }

  /// One span for these revisions and those of the next span.
  Span mergedWith(Span next) {
    return new Span(
        next.lastRevision, Math.min(earliestMillis, next.earliestMillis), Math.max(latestMillis, next.latestMillis));
  }

  /// The bounds that hold whether the clock was right before its step or after it.
  Span widenedBy(long stepMillis) {
    long earliest = isDated() ? Math.max(0, earliestMillis + Math.min(0, stepMillis)) : 0;
    return new Span(lastRevision, earliest, latestMillis + Math.max(0, stepMillis));
  }

  /// The revisions that both spans have, with the narrower bounds. If the spans contradict each other, this one counts.
  Span narrowedBy(Span other) {
    long last = Math.min(lastRevision, other.lastRevision);
    long earliest = Math.max(earliestMillis, other.earliestMillis);
    long latest = Math.min(latestMillis, other.latestMillis);
    return earliest > latest + ClusterClock.TOLERANCE_MILLIS
        ? new Span(last, earliestMillis, latestMillis)
        : new Span(last, Math.min(earliest, latest), latest);
  }
}

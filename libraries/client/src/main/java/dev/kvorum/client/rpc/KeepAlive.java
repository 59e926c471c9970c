package dev.kvorum.client.rpc;

/// Decides when a connection is pinged, avoided and closed (gRFC A8). Guarded by the cluster's lock. All times are
/// values of [System#nanoTime].
///
/// A connection with calls is pinged after the keepalive time of silence. Any frame counts as an answer.
///
/// Servers end a connection that pings more often, but forget the earlier pings whenever they send a response. So one
/// extra ping is allowed after each response. The extra ping tests an idle connection before a call is sent on it, or
/// distinguishes a frozen member from a slow call.
final class KeepAlive {
  /// Calls avoid a connection that leaves a request or a ping without any frame for this long.
  static final long OVERDUE_NANOS = 250_000_000;
  static final long NEVER = Long.MAX_VALUE;

  private final long timeNanos;
  private final long timeoutNanos;

  private long receivedNanos;
  /// Whether a request or a ping was sent after the last received frame.
  private boolean expecting;
  private long expectingNanos;
  private boolean pingPending;
  private long pingNanos;
  private boolean extraPingAllowed = true;

  KeepAlive(long timeNanos, long timeoutNanos, long now) {
    this.timeNanos = timeNanos;
    this.timeoutNanos = timeoutNanos;
    this.receivedNanos = now;
  }

  long timeNanos() {
    return timeNanos;
  }

  /// @param isResponse whether the frame is HEADERS or DATA
  void frameReceived(long now, boolean isResponse) {
    receivedNanos = now;
    expecting = false;
    pingPending = false;
    extraPingAllowed |= isResponse;
  }

  void requestSent(long now) {
    if (!expecting) {
      expecting = true;
      expectingNanos = now;
    }
  }

  void pingSent(long now) {
    requestSent(now);
    pingPending = true;
    pingNanos = now;
    extraPingAllowed = false;
  }

  boolean isPingPending() {
    return pingPending;
  }

  /// Without a pending ping, no frame may ever come. The connection then gets another call after the keepalive time.
  boolean isOverdue(long now) {
    long waited = now - expectingNanos;
    return expecting && waited >= OVERDUE_NANOS && (pingPending || waited < timeNanos);
  }

  boolean isDead(long now) {
    return pingPending && nanosUntilDead(now) <= 0;
  }

  boolean needsPingBeforeCall(long now) {
    return !pingPending && extraPingAllowed && now - receivedNanos >= timeNanos;
  }

  /// Returns 0 if a ping is due, or [#NEVER].
  ///
  /// @param hasAlternative whether calls could go to another member
  long nanosUntilPing(long now, boolean hasCalls, boolean hasAlternative) {
    if (pingPending) {
      return NEVER;
    }
    long regular = hasCalls ? timeNanos - (now - receivedNanos) : NEVER;
    long extra = hasAlternative && expecting && extraPingAllowed ? OVERDUE_NANOS - (now - expectingNanos) : NEVER;
    return Math.max(0, Math.min(regular, extra));
  }

  /// The time until a pending ping makes the connection overdue or dead, or [#NEVER].
  long nanosUntilPingExpires(long now) {
    if (!pingPending) {
      return NEVER;
    }
    long overdue = OVERDUE_NANOS - (now - expectingNanos);
    return Math.max(0, Math.min(overdue > 0 ? overdue : NEVER, nanosUntilDead(now)));
  }

  /// An extra ping does not shorten the silence that the settings permit.
  private long nanosUntilDead(long now) {
    return Math.max(timeoutNanos - (now - pingNanos), timeNanos + timeoutNanos - (now - receivedNanos));
  }
}

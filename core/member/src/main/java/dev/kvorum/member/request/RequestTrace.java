package dev.kvorum.member.request;

import dev.kvorum.env.Clock;
import org.jspecify.annotations.Nullable;

/// Where the time of one request goes. The loop that has the request marks each change of phase. The trace has no lock:
/// only a request that is cancelled or times out is read while it can still change, and its figures are only shown.
public final class RequestTrace {
  /// For a caller that is not timed. It is never started.
  public static final RequestTrace NONE = new RequestTrace();

  private @Nullable Clock clock;
  private String user = "";
  private Phase phase = Phase.APPLY;
  private long startNanos;
  private long sinceNanos;
  private long queueNanos;
  private long logNanos;
  private long replicationNanos;
  private @Nullable Resource limitedBy;
  private long delayNanos;
  private boolean isOverShare;
  private boolean isWaiting;
  private long waitingSinceNanos;

  public enum Phase {
    /// Waiting for Raft to take a write, or for a worker.
    QUEUE,
    /// Waiting for this member's WAL and for the other members, which work at the same time.
    COMMIT,
    /// Waiting until a linearizable read may begin.
    READ_INDEX,
    /// Everything else.
    APPLY
  }

  /// The parts of a request's duration.
  public record Times(long queueNanos, long logNanos, long replicationNanos, long applyNanos) {
    public long totalNanos() {
      return queueNanos + logNanos + replicationNanos + applyNanos;
    }
  }

  /// Begins a request.
  public void start(Clock source) {
    clock = source;
    phase = Phase.APPLY;
    startNanos = source.nanos();
    sinceNanos = startNanos;
    queueNanos = 0;
    logNanos = 0;
    replicationNanos = 0;
    limitedBy = null;
    delayNanos = 0;
    isOverShare = false;
    isWaiting = false;
  }

  public long startNanos() {
    return startNanos;
  }

  public void signedIn(String name) {
    if (clock != null) {
      user = name;
    }
  }

  public String user() {
    return user;
  }

  /// The request begins to wait for its turn, until [#delayed].
  public void waiting(Resource resource, long nowNanos) {
    if (clock != null) {
      limitedBy = limitedBy == null ? resource : limitedBy;
      waitingSinceNanos = nowNanos;
      isWaiting = true;
    }
  }

  /// The request has waited for its turn. Of several resources, the one that took most of the time is kept.
  public void delayed(Resource resource, long nanos) {
    if (clock != null) {
      isWaiting = false;
      limitedBy = nanos >= delayNanos ? resource : limitedBy;
      delayNanos += nanos;
    }
  }

  /// The request is refused because its client has more than its share.
  public void overShare(Resource resource) {
    if (clock != null) {
      limitedBy = resource;
      isOverShare = true;
    }
  }

  /// What fair admission has delayed or refused the request for, or null.
  public @Nullable Resource limitedBy() {
    return limitedBy;
  }

  /// Includes a wait that goes on, because a client can give up before its turn.
  public long delayNanos() {
    return isWaiting && clock != null ? delayNanos + clock.nanos() - waitingSinceNanos : delayNanos;
  }

  public boolean isOverShare() {
    return isOverShare;
  }

  public void enter(Phase next) {
    if (clock != null && next != phase) {
      enter(next, clock.nanos());
    }
  }

  public void enter(Phase next, long nowNanos) {
    if (clock == null) {
      return;
    }
    if (phase == Phase.QUEUE) {
      queueNanos += nowNanos - sinceNanos;
    } else if (phase != Phase.APPLY) {
      replicationNanos += nowNanos - sinceNanos;
    }
    phase = next;
    sinceNanos = nowNanos;
  }

  /// Ends the wait for the commit. What the WAL has not taken of that time counts as replication.
  public void committed(long nowNanos, long walNanos) {
    if (phase == Phase.COMMIT) {
      logNanos = Math.min(walNanos, nowNanos - sinceNanos);
      sinceNanos += logNanos;
    }
    enter(Phase.APPLY, nowNanos);
  }

  /// @param walNanos how long the WAL's oldest unfinished append has taken, for a write that has not been committed
  public Times end(long nowNanos, long walNanos) {
    committed(nowNanos, walNanos);
    long applyNanos = nowNanos - startNanos - queueNanos - logNanos - replicationNanos;
    return new Times(queueNanos, logNanos, replicationNanos, Math.max(0, applyNanos));
  }
}

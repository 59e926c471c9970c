package dev.kvorum.client.rpc;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Chooses the password of the next login, and its time. Not thread-safe.
///
/// In a rotation, the application may have the new password before the cluster has it. So a refused password is
/// followed by the last accepted one. A check costs a member much CPU time, so the pause before a refused password is
/// sent again doubles with each refusal.
final class PasswordChoice {
  static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(200);

  private Credentials.@Nullable Password accepted;
  private Credentials.@Nullable Password supplied;
  /// Of the supplied password.
  private int refusals;
  private long retryNanos;
  private boolean isFallbackDue;

  /// Null if the cluster has refused that password since.
  Credentials.@Nullable Password accepted() {
    return accepted;
  }

  /// @param current what the application supplies now
  /// @return null during a pause
  Credentials.@Nullable Password next(Credentials.Password current, long nowNanos) {
    if (!current.equals(supplied)) {
      supplied = current;
      refusals = 0;
      isFallbackDue = false;
    }
    return isFallbackDue || (refusals > 1 && nowNanos - retryNanos < 0) ? accepted : current;
  }

  void accept(Credentials.Password password) {
    accepted = password;
    isFallbackDue = false;
    if (password.equals(supplied)) {
      refusals = 0;
    }
  }

  /// @return whether another password can be tried at once
  boolean refuse(Credentials.Password password, long nowNanos) {
    if (password.equals(accepted)) {
      accepted = null;
    }
    if (password.equals(supplied)) {
      long pause = Math.min(PAUSE_NANOS_MAX, PAUSE_NANOS_MIN << Math.min(refusals++, 10));
      retryNanos = nowNanos + ThreadLocalRandom.current().nextLong(pause / 2, pause);
    } else if (!isFallbackDue) {
      retryNanos = nowNanos; // the rotation may have reached the cluster
      return true;
    }
    isFallbackDue = accepted != null;
    return isFallbackDue;
  }
}

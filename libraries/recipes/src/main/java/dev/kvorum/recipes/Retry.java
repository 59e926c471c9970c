package dev.kvorum.recipes;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.rpc.Backoff;
import dev.kvorum.client.rpc.Deadline;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Repeats a blocking operation through outages and lost leases.
final class Retry {
  static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

  /// A request gets this long even if less time is left, so that a timeout of zero means one attempt.
  private static final long REQUEST_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);

  /// Errors that pass, although most errors with their status codes do not.
  private static final Set<EtcdError> TEMPORARY =
      Set.of(
          EtcdError.COMPACTED, EtcdError.FUTURE_REV, EtcdError.TOO_MANY_REQUESTS, EtcdError.AUTH_OLD_REVISION,
          EtcdError.INVALID_AUTH_TOKEN, EtcdError.NOT_SUPPORTED_FOR_LEARNER, EtcdError.NOT_CAPABLE);

  interface Attempt<T> {
    /// @param etcd with a request timeout that suits `deadline`
    /// @return empty for another attempt, if there is time
    Optional<T> run(Etcd etcd, Deadline deadline) throws InterruptedException;
  }

  private Retry() {}

  /// @return empty if the time is over
  /// @throws RequestException if a retry cannot help, or if the last attempt before the timeout has failed
  static <T> Optional<T> until(Duration timeout, Etcd etcd, RecipeLog log, Attempt<T> attempt)
      throws InterruptedException {
    Deadline deadline = etcd.scheduler().deadline(timeout);
    int failureCount = 0;
    while (true) {
      try {
        Optional<T> result = attempt.run(limited(etcd, deadline), deadline);
        if (result.isPresent() || deadline.hasPassed()) {
          return result;
        }
        failureCount = 0;
      } catch (RequestException e) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        requireOpen(etcd);
        long pauseNanos = Backoff.nanos(++failureCount, etcd.scheduler().random());
        if (!isTemporary(e) || pauseNanos >= deadline.leftNanos()) {
          throw e;
        }
        if (failureCount == 1) {
          log.warn("trying again after: " + e.getMessage());
        }
        etcd.scheduler().pause(pauseNanos, new CompletableFuture<>());
      }
    }
  }

  private static Etcd limited(Etcd etcd, Deadline deadline) {
    Duration limit = Duration.ofNanos(Math.max(REQUEST_NANOS_MIN, deadline.leftNanos()));
    return limit.compareTo(etcd.timeout()) < 0 ? etcd.withTimeout(limit) : etcd;
  }

  private static boolean isTemporary(RequestException failure) {
    return switch (failure.code()) {
      case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELED, UNKNOWN, INTERNAL, NOT_FOUND -> true;
      default -> failure.error() != null && TEMPORARY.contains(failure.error());
    };
  }

  static boolean isDenied(Throwable failure) {
    return failure instanceof RequestException refusal && refusal.code() == GrpcCode.PERMISSION_DENIED;
  }

  static void requireOpen(Etcd etcd) {
    if (etcd.isClosed()) {
      throw clientClosed();
    }
  }

  static IllegalStateException clientClosed() {
    return new IllegalStateException("the client is closed");
  }
}

package dev.kvorum.proxy;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Asks a member up to which revision the watches of one stream have their events. Owned by the loop of
/// [JoinedWatches].
///
/// One request is open at a time. A member ignores it while a watch of the stream is behind, so it is repeated. An idle
/// stream also asks now and then, so that its watches do not resume from a compacted revision.
final class ProgressRequests {
  private static final long RETRY_MILLIS_MIN = 100;
  private static final long IDLE_MILLIS = 10_000;

  private final Runnable sendRequest;
  private final EventExecutor home;
  private @Nullable Future<?> timer;
  private long requests;
  private long reports;
  private boolean isOpen;
  private boolean isWantedAgain;
  private boolean isStopped;

  ProgressRequests(Runnable sendRequest, EventExecutor home) {
    this.sendRequest = sendRequest;
    this.home = home;
    sendAfter(IDLE_MILLIS, RETRY_MILLIS_MIN);
  }

  /// How many requests have been sent.
  long requests() {
    return requests;
  }

  /// Whether the latest report is known to answer none of the first `earlierRequests`. etcd can send a report after the
  /// `created` response of a watch that the report does not include.
  boolean covers(long earlierRequests) {
    return reports > earlierRequests;
  }

  /// Sends a request now, or after the open one.
  void request() {
    if (isOpen) {
      isWantedAgain = true;
    } else {
      send(RETRY_MILLIS_MIN);
    }
  }

  /// A report has arrived.
  ///
  /// @param handle uses the report
  void reported(Runnable handle) {
    reports++;
    isOpen = true;
    handle.run();
    isOpen = false;
    if (isWantedAgain) {
      send(RETRY_MILLIS_MIN);
    } else {
      sendAfter(IDLE_MILLIS, RETRY_MILLIS_MIN);
    }
  }

  void stop() {
    isStopped = true;
    cancelTimer();
  }

  private void send(long retryMillis) {
    if (!isStopped) {
      requests++;
      isOpen = true;
      isWantedAgain = false;
      sendRequest.run();
      sendAfter(retryMillis, Math.min(2 * retryMillis, IDLE_MILLIS));
    }
  }

  private void sendAfter(long millis, long retryMillis) {
    cancelTimer();
    if (!isStopped) {
      timer = home.schedule(() -> send(retryMillis), millis, TimeUnit.MILLISECONDS);
    }
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel(false);
    }
  }
}
